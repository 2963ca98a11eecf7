/** Refuses an upgrade that drops a protection, as after a forgotten --reuse-values. */
import { areStepsCompatible } from '../../config/security-rollout.ts';
import { type ChartDeclaration, KEEP_VALUES } from './declaration.ts';
import { hidesPlaintextPort, listDroppedLimits, type NetworkLimit } from './network.ts';
import { getsPassword } from './password.ts';
import { type Observed, readVariables } from './running.ts';
import { type ClientProtection, listClientProtections, readQuorumSteps } from './security.ts';

type Protection = ClientProtection | NetworkLimit | 'quorumTls' | 'quorumLogin';

/** The description of each protection, and its value. */
const PROTECTIONS: Readonly<Record<Protection, readonly [string, string]>> = {
  clientTls: ['TLS for clients', 'tls.client.enabled'],
  clientCertificate: ['the required client certificate', 'tls.client.auth'],
  closedPlaintextPort: ['the closed plaintext port', 'service.disableBaseClientPort'],
  clientLogin: ['SASL for clients', 'auth.client.enabled'],
  requiredClientLogin: ['the required SASL login', 'auth.client.required'],
  quorumTls: ['TLS between members', 'tls.quorum.enabled'],
  quorumLogin: ['SASL between members', 'auth.quorum.enabled'],
  clientSources: ['the limit on which clients may connect', 'networkPolicy.allowExternal'],
  healthSources: ['the limit on who may reach the health port', 'networkPolicy.healthFrom'],
  loadBalancerSources: [
    'the source ranges or the annotation that restricts a load balancer',
    'service.loadBalancerSourceRanges',
  ],
};

function listDropped(wanted: ChartDeclaration, observed: Observed): Protection[] {
  const kept = listClientProtections(wanted.variables, !('client' in wanted.network.ports));
  const steps = readQuorumSteps(wanted.variables);
  const dropped = (observed.running?.templates ?? []).flatMap((template): Protection[] => {
    const variables = readVariables(template, observed);
    const before = readQuorumSteps(variables);
    // The last of the documented steps, from `accept` to nothing, protects no less.
    const dropsTls =
      steps.quorumTls === 'plain' && !areStepsCompatible('quorumTls', before.quorumTls, 'plain');
    const dropsLogin =
      steps.quorumLogin === 'off' &&
      !getsPassword(wanted, observed) &&
      !areStepsCompatible('quorumLogin', before.quorumLogin, 'off');
    return [
      ...listClientProtections(variables, hidesPlaintextPort(observed)).filter((key) => !kept.includes(key)),
      ...(dropsTls ? (['quorumTls'] as const) : []),
      ...(dropsLogin ? (['quorumLogin'] as const) : []),
    ];
  });
  return [...new Set(dropped), ...listDroppedLimits(wanted, observed)];
}

export function checkProtections(wanted: ChartDeclaration, observed: Observed): string[] {
  const { allowSecurityDowngrade, valuePrefix } = wanted;
  const dropped = allowSecurityDowngrade || !observed.running ? [] : listDropped(wanted, observed);
  if (dropped.length === 0) return [];
  const lines = dropped.map((key) => `    ${PROTECTIONS[key][0]} (${valuePrefix}${PROTECTIONS[key][1]})`);
  return [
    `this upgrade would remove the following protection:
${lines.join('\n')}
  To keep it, ${KEEP_VALUES}. To remove it, set ${valuePrefix}allowSecurityDowngrade=true.`,
  ];
}
