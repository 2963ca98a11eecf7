import { formatShortList } from '../../util/escape.ts';
import { FOUR_LETTER_WORDS } from '../../zookeeper/four-letter/query-result.ts';
import type { Origin, RawValue } from '../settings/read-setting.ts';
import { splitList } from '../settings/setting.ts';
import { readSampleKeys } from './bitnami.ts';
import { setClientTlsMode } from './client-ports.ts';
import { confluent } from './confluent.ts';
import { isKafkaVariable, isVariableSet } from './detect.ts';
import type {
  Assignment,
  CompatFinding,
  ImageProfile,
  TranslatedValues,
  Translation,
  TranslationInput,
} from './image-profile.ts';
import { joinValues } from './map-to-settings.ts';
import type { MountedConfig } from './mounted-zoo-cfg.ts';

interface TranslationContext extends Pick<TranslationInput, 'variables' | 'readText'> {
  readonly profile: ImageProfile;
  readonly config: MountedConfig | undefined;
  /** True if ZK_REPLICAS defines the members. A server list in a variable such as ZOO_SERVERS is then ignored. */
  readonly usesZkReplicas: boolean;
}

type ServerEntry = readonly [key: string, value: RawValue];

/**
 * Translates the variables of another ZooKeeper image, and then the entries of a mounted zoo.cfg. If a zoo.cfg key or a
 * setting is assigned twice, the later assignment wins.
 */
export function translateVariables(
  imageVariables: ReadonlyMap<string, RawValue>,
  { profile, config, usesZkReplicas, variables, readText }: TranslationContext,
): { readonly values: TranslatedValues; readonly findings: readonly CompatFinding[] } {
  const findings: CompatFinding[] = [];
  const values: TranslatedValues = new Map();
  const servers: ServerEntry[] = [];
  const applyAssignments = (assignments: readonly Assignment[], origin: Origin) => {
    for (const [target, text] of assignments) {
      if (text === undefined || (text === '' && target.startsWith('ZK_'))) continue;
      const value = { text, origin };
      const earlierJvmFlags = target === 'SERVER_JVMFLAGS' ? values.get(target) : undefined;
      if (target.startsWith('server.')) servers.push([target, value]);
      else values.set(target, earlierJvmFlags ? joinValues([earlierJvmFlags, value], ' ') : value);
    }
  };

  if (config === undefined && profile.id === 'bitnami')
    applyAssignments(readSampleKeys(readText), { kind: 'foreign', label: 'zoo_sample.cfg' });
  const rules = { ...confluent.rules, ...profile.rules };
  for (const [name, { text, origin }] of sortByRuleOrder(imageVariables, Object.keys(rules))) {
    // A variable without its own translation has the form ZOO_CFG_key. The part after the prefix is the zoo.cfg key,
    // with underscores instead of dots.
    const rule = rules[name] ?? name.slice(profile.prefix?.length).replaceAll('_', '.');
    const result =
      typeof rule === 'function' ? rule(text, (variable) => imageVariables.get(variable)?.text) : rule;
    const { assignments = [], behaviorChange }: Translation =
      typeof result === 'string' ? { assignments: [[result, text]] } : result;
    // If a zoo.cfg is mounted, the other images ignore every variable that sets a zoo.cfg key. They still read the
    // variables for the server id, the heap size and logging. Those are translated to uppercase names such as ZK_MYID,
    // so only assignments to uppercase names are kept. JVM flags always apply.
    const effectiveAssignments = assignments.filter(
      ([target]) => config === undefined || isKafkaVariable(name) || /^[A-Z0-9_]+$/.test(target),
    );
    if (effectiveAssignments.length < assignments.length)
      findings.push({
        code: 'ZK-DIALECT-005',
        subject: name,
        problem: `the variable has no effect because ${config?.path} is mounted, just as in the original image`,
        remedy: 'remove the variable, or remove the mount',
      });
    else if (behaviorChange !== undefined)
      findings.push({ code: 'ZK-DIALECT-005', subject: name, ...behaviorChange });
    applyAssignments(effectiveAssignments, origin);
  }
  if (config !== undefined)
    applyAssignments(config.keys, { kind: 'foreign', label: `${config.path} (mounted)` });

  const serverListOrigin = servers[0]?.[1].origin;
  if (serverListOrigin !== undefined && usesZkReplicas)
    findings.push({
      code: 'ZK-DIALECT-002',
      subject: 'ZK_REPLICAS',
      problem: `the variable defines the members, so the server list from ${serverListOrigin.label} is ignored`,
      remedy: 'remove one of them',
    });
  else if (serverListOrigin !== undefined) addServerList(values, servers, serverListOrigin);
  // ZOO_ENABLE_AUTH only provides the default for this variable, so the two do not conflict.
  if (isVariableSet('ZK_CLIENT_LOGIN', variables)) values.delete('ZK_CLIENT_LOGIN');
  mergeAdminServerKeys(values);
  findings.push(...dropUnknownCommands(values));
  // Determine whether the other image would open a plaintext client port by default. Bitnami's image always does. The
  // official image does so only if the user has set no server list.
  const hasDefaultPlaintextPort =
    config === undefined &&
    (profile.id === 'bitnami' || (profile.id === 'docker-library' && serverListOrigin === undefined));
  const hasClientPortInServerList = usesZkReplicas && servers.some(([, { text }]) => /;.*\d$/.test(text));
  setClientTlsMode(
    values,
    hasClientPortInServerList ? 'explicit' : hasDefaultPlaintextPort ? 'default' : undefined,
    variables,
  );
  return { values, findings };
}

/**
 * Sorts variables in the order in which the original image applies them. Variables that set an arbitrary zoo.cfg key
 * (ZOO_CFG_*) come last, and keep their relative order.
 */
function sortByRuleOrder(
  variables: ReadonlyMap<string, RawValue>,
  order: readonly string[],
): [string, RawValue][] {
  const getPosition = (name: string) => (order.includes(name) ? order.indexOf(name) : order.length);
  return [...variables].toSorted(([a], [b]) => getPosition(a) - getPosition(b));
}

/**
 * Removes unknown four-letter commands from `4lw.commands.whitelist`, and warns about them. ZooKeeper ignores unknown
 * commands, so they must not prevent zk-entrypoint from starting.
 */
function dropUnknownCommands(values: TranslatedValues): CompatFinding[] {
  const key = '4lw.commands.whitelist';
  const whitelist = values.get(key);
  if (whitelist === undefined) return [];
  const commands = splitList(whitelist.text);
  const validCommands = commands.filter((command) => ['*', ...FOUR_LETTER_WORDS].includes(command));
  if (validCommands.length === commands.length) return [];
  if (validCommands.length === 0) values.delete(key);
  else values.set(key, { ...whitelist, text: validCommands.join(',') });
  const unknownCommands = commands.filter((command) => !validCommands.includes(command));
  return [
    {
      code: 'ZK-DIALECT-005',
      subject: key,
      problem: `the list contains ${formatShortList(unknownCommands)}, which ZooKeeper does not know and ignores (from ${whitelist.origin.label})`,
      remedy: 'correct or remove the unknown commands',
    },
  ];
}

/**
 * Combines admin.enableServer and admin.serverPort into a single port value. zk-entrypoint has only the setting
 * ZK_ADMIN_PORT for both, where 0 disables the AdminServer.
 */
function mergeAdminServerKeys(values: TranslatedValues): void {
  const enableServerValue = values.get('admin.enableServer');
  if (enableServerValue === undefined) return;
  values.delete('admin.enableServer');
  if (!/^true$/i.test(enableServerValue.text))
    values.set('admin.serverPort', { ...enableServerValue, text: '0' });
  else if (!values.has('admin.serverPort'))
    values.set('admin.serverPort', { ...enableServerValue, text: '8080' });
}

/**
 * Sets ZK_ENSEMBLE from `server.N` entries. If this member's entry ends in `;address:port`, the client address and
 * client port are taken from there. In ZooKeeper 3.10, the secure ones may follow after another semicolon.
 */
function addServerList(values: TranslatedValues, servers: readonly ServerEntry[], origin: Origin): void {
  const entries = servers.map(([key, { text }]) => {
    const [, address = text, clientEndpoint = '', secureEndpoint] =
      /^([^;]*);((?:[^;=]+:)?\d+)(?:;((?:[^;=]+:)?\d+))?$/.exec(text) ?? [];
    return { key, address, clientEndpoint, secureEndpoint, clientPort: clientEndpoint.replace(/.*:/, '') };
  });
  // Client ports are included in ZK_ENSEMBLE only if they differ. By default, a member assumes that its peers have the
  // same client port as itself.
  const hasDifferentPorts = new Set(entries.map(({ clientPort }) => clientPort)).size > 1;
  const serverListItems = entries.map(({ key, address, clientPort }) =>
    hasDifferentPorts && clientPort ? `${key}=${address};${clientPort}` : `${key}=${address}`,
  );
  values.set('ZK_ENSEMBLE', { text: serverListItems.join(';'), origin });
  const localEntry = entries.find(({ key }) => key === `server.${values.get('ZK_MYID')?.text ?? 1}`);
  const { clientEndpoint, secureEndpoint } = localEntry ?? entries[0] ?? {};
  addEndpoint(values, 'clientPort', { text: clientEndpoint ?? '', origin });
  addEndpoint(values, 'secureClientPort', { text: secureEndpoint ?? '', origin });
}

/** Sets a port and its address from `[address:]port`. */
function addEndpoint(values: TranslatedValues, portKey: string, { text, origin }: RawValue): void {
  const [, address, port] = /^(?:(.+):)?(\d+)$/.exec(text) ?? [];
  if (port !== undefined) values.set(portKey, { text: port, origin });
  if (address !== undefined && !/^(0\.0\.0\.0|\[?::\]?)$/.test(address))
    values.set(`${portKey}Address`, { text: address, origin });
}
