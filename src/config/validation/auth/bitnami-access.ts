/** Compares the ports with what Bitnami's image does or refuses with the same variables (libzookeeper.sh). */

import { createFinding, type Finding } from '../../../findings/finding.ts';
import { listClientPorts } from '../../access/describe-access.ts';
import type { PortAccess } from '../../access/port-access.ts';
import { splitItems } from '../../compat/bitnami.ts';
import { hasReplicasOrEnsemble, isVariableSet } from '../../compat/detect.ts';
import { isYes, type ReadVariable } from '../../compat/image-profile.ts';
import type { ValidationInput } from '../input.ts';

/** The variables that turn a protection on, each with one that has no effect without it. */
const SWITCHES = [
  { variable: 'ZOO_ENABLE_AUTH', dependent: 'ZOO_SERVER_USERS', side: 'client' },
  { variable: 'ZOO_ENABLE_QUORUM_AUTH', dependent: 'ZOO_QUORUM_SERVER_USERS', side: 'quorum' },
  { variable: 'ZOO_TLS_CLIENT_ENABLE', dependent: 'ZOO_TLS_CLIENT_AUTH', side: 'client' },
  { variable: 'ZOO_TLS_QUORUM_ENABLE', dependent: 'ZOO_TLS_QUORUM_CLIENT_AUTH', side: 'quorum' },
] as const;

export function* checkBitnamiAccess(
  input: ValidationInput,
  access: readonly PortAccess[],
): Generator<Finding> {
  const { image } = input;
  if (image?.id !== 'bitnami' || image.variables.size === 0) return;
  const read: ReadVariable = (name) => image.variables.get(name)?.text;
  const openPorts = {
    client: listClientPorts(access).find(({ admits }) => admits === 'anyone')?.port,
    quorum: access.find(({ name, admits }) => name === 'quorum' && admits === 'anyone')?.port,
  };
  if (isYes(read('ZOO_ENABLE_AUTH'))) yield* checkEnabledAuth(input, listClientPorts(access));
  else if (openPorts.client !== undefined) yield* checkAnonymousLogin(input, read, openPorts.client);
  for (const { variable, dependent, side } of SWITCHES) {
    const value = read(variable);
    const looksEnabled =
      value === undefined
        ? !/^(none|want|)$/.test(read(dependent) ?? '')
        : !isYes(value) && !/^["']?(0|no|false|off)["']?$/i.test(value);
    if (looksEnabled && openPorts[side] !== undefined)
      yield createFinding('ZK-ACCESS-001', {
        subject: value === undefined ? dependent : variable,
        problem: `${value === undefined ? `the variable has no effect without ${variable}` : 'any value but yes, true or 1 means no'}, so port ${openPorts[side]} admits anyone`,
        remedy: `set ${variable} to yes or no, without quotes`,
      });
  }
  for (const prefix of ['ZOO_SERVER', 'ZOO_QUORUM_SERVER']) {
    const userCount = splitItems(read(`${prefix}_USERS`)).length;
    if (userCount > 0 && splitItems(read(`${prefix}_PASSWORDS`)).length > userCount)
      yield createFinding('ZK-ACCESS-002', {
        subject: `${prefix}_PASSWORDS`,
        problem:
          'there are more passwords than users, which the Bitnami image refused, so a user may get only a part of a password',
        remedy: 'list one password for each user, without commas, semicolons or spaces in it',
      });
  }
}

function* checkEnabledAuth(
  { settings, jvm }: ValidationInput,
  ports: readonly PortAccess[],
): Generator<Finding> {
  const openPort = ports.find(({ admits }) => admits === 'anyone')?.port;
  const isRequired = settings.clientLogin === 'require';
  const isClosed = ports.every(({ admits }) => admits === 'authenticated');
  if (openPort !== undefined && !isRequired) {
    // /status shows this text to anyone, so it leaves out the names of the users.
    const aclRemedy =
      ', or run "zkCli.sh setAcl PATH sasl:USER:crdwa" with all your users for /zookeeper/quota, /zookeeper and / (docs/migration.md#bitnami)';
    yield createFinding('ZK-ACCESS-002', {
      subject: 'ZOO_ENABLE_AUTH',
      problem: `port ${openPort} admits anyone, and unlike the Bitnami image, zk-entrypoint does not restrict the ACL of / on a new volume, where anonymous clients can therefore create and delete znodes`,
      remedy: `set ZK_CLIENT_LOGIN=require${settings.clientLogin === 'off' ? '' : aclRemedy}`,
    });
  } else if (isRequired && isClosed && !isVariableSet('ZK_CLIENT_LOGIN', jvm.variables))
    yield createFinding('ZK-DIALECT-005', {
      subject: 'ZOO_ENABLE_AUTH',
      problem: 'unauthenticated clients are rejected, although the Bitnami image accepted them',
      remedy:
        'set ZK_CLIENT_LOGIN=require to confirm that, or ZK_CLIENT_LOGIN=accept to admit anyone and rely on ACLs (docs/migration.md#bitnami)',
    });
}

function* checkAnonymousLogin(
  { jvm, settings }: ValidationInput,
  read: ReadVariable,
  port: number,
): Generator<Finding> {
  const allowed = read('ALLOW_ANONYMOUS_LOGIN') ?? read('ALLOW_EMPTY_PASSWORD');
  // A deployment that was rewritten for zk-entrypoint has no reason to keep the variable.
  const isRewritten = hasReplicasOrEnsemble(jvm.variables);
  // A single stray variable, such as ZOO_HEAP_SIZE, does not prove that the deployment was meant for that image.
  const isMeantForBitnami =
    (read('ZOO_SERVER_ID') ?? read('ZOO_ENABLE_AUTH')) !== undefined ||
    settings.dataDir.startsWith('/bitnami/');
  if (allowed === undefined ? isRewritten || !isMeantForBitnami : isYes(allowed)) return;
  yield createFinding('ZK-ACCESS-002', {
    subject: 'ALLOW_ANONYMOUS_LOGIN',
    problem: `port ${port} admits anyone, whereas the Bitnami image refused to start without authentication unless this variable was yes`,
    remedy:
      'set ZOO_ENABLE_AUTH=yes with ZOO_SERVER_USERS and ZOO_SERVER_PASSWORDS, or confirm with ALLOW_ANONYMOUS_LOGIN=yes',
  });
}
