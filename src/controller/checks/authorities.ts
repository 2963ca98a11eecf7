/** Refuses a stage of a private CA that would lock out clients or members (chart/templates/_ca-replacement.tpl). */
import { getName } from '../../operations/cluster/resources.ts';
import {
  describeUnsafeStep,
  formatValues,
  locate,
  parseStep,
  SIDES,
  type Side,
} from '../../operations/upgrade-status/ca-steps.ts';
import { getControllerName } from '../../operations/upgrade-status/release.ts';
import { parseRecord } from '../../operations/upgrade-status/roll-out-record.ts';
import type { ChartDeclaration } from './declaration.ts';
import type { Observed } from './running.ts';

type Wanted = Pick<ChartDeclaration, 'name' | 'caSteps' | 'valuePrefix'>;

/** Returns the stage of a side's replacement, with the names of its Secrets, or undefined if none is under way. */
function describeReplacement({ name, caSteps }: Wanted, side: Side) {
  const step = parseStep(caSteps, side);
  const { generation, stage } = locate(side, step ?? 0);
  if (stage === 'done') return undefined;
  const previous = generation > 2 ? `-${generation - 1}` : '';
  const authority = `${name}-${side.authority}`;
  const next = `${authority}-${generation}`;
  const served = `${name}-${side.secret}${previous}`;
  return { stage, secrets: { old: `${authority}${previous}`, next, cross: `${next}-cross`, served } };
}

/** Lists the Secrets that `checkAuthorities` reads. */
export function listAuthoritySecrets(wanted: Wanted): string[] {
  const [clients, members] = SIDES.map((side) => describeReplacement(wanted, side)?.secrets);
  return [...Object.values(clients ?? {}), ...(members ? [members.old] : [])];
}

/** Returns the P-256 public key of a certificate. Unlike the certificate, it outlasts a renewal of the CA. */
function readPublicKey(pem = ''): string | undefined {
  const der = Buffer.from(pem.replace(/-----[A-Z ]+-----/g, ''), 'base64');
  return /2a8648ce3d030107034200.{130}/.exec(der.toString('hex'))?.[0];
}

/** Checks that the old CA of the clients can vouch for the new one. */
function checkKeys(wanted: Wanted, { secrets: found }: Pick<Observed, 'secrets'>): string[] {
  const { stage, secrets } = describeReplacement(wanted, SIDES[0]) ?? {};
  if (secrets === undefined) return [];
  const read = (name: string, key: string) => {
    const secret = found.find((each) => getName(each) === name);
    return secret && Buffer.from(secret.data[key] ?? '', 'base64').toString();
  };
  const { old, next, cross, served } = secrets;
  const [trusted, crossKey] = [read(served, 'ca.crt'), read(cross, 'tls.key')];
  if (stage === 'create' && trusted && readPublicKey(trusted) !== readPublicKey(read(old, 'ca.crt')))
    return [
      `the Secret ${old} no longer has the CA that the applications trust, so it cannot vouch for a new one: see docs/security.md#save-and-restore-the-cas`,
    ];
  if (stage !== 'create' && crossKey && crossKey !== read(next, 'tls.key'))
    return [
      `the Secret ${next} must have the key of ${cross}. If applications already have certificates from it, go on to the stage done. Otherwise, delete it if it exists, and let kubectl zk ca replace clients copy the key at the stage create: see docs/security.md#replace-the-clients-ca`,
    ];
  return [];
}

export function checkAuthorities(
  wanted: Wanted,
  observed: Pick<Observed, 'running' | 'secrets' | 'configmaps'>,
): string[] {
  const { running, secrets, configmaps } = observed;
  const record = parseRecord(configmaps.find((each) => getName(each) === getControllerName(wanted.name)));
  const steps = SIDES.flatMap((side) => {
    const target = parseStep(wanted.caSteps, side);
    if (target === undefined || running?.name !== wanted.name) return [];
    const old = describeReplacement(wanted, side)?.secrets.old;
    const problem = describeUnsafeStep(side, target, {
      voters: running.voters,
      pods: running.pods,
      name: running.name,
      acceptedSteps: record?.caSteps,
      hasOldCa: secrets.some((secret) => getName(secret) === old),
      format: (step) => formatValues(side, step, wanted.valuePrefix),
    });
    return problem ?? [];
  });
  return steps.length > 0 ? steps : checkKeys(wanted, observed);
}
