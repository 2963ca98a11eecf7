import { expect, it } from 'vitest';
import { applyChanges, type Change, checkManifestDocuments, loadBaseManifest } from '../manifests.ts';

const annotate = (annotations: Record<string, string>): Change => [
  'StatefulSet spec.template.metadata.annotations',
  annotations,
];
const ISTIO = { 'sidecar.istio.io/inject': 'true' };
const EXCLUDED = 'traffic.sidecar.istio.io/excludeInboundPorts';

it.each<[string, Change[], boolean]>([
  ['no mesh', [], false],
  ['Istio', [annotate({ ...ISTIO, [EXCLUDED]: '2888,3888,8090' })], true],
  ['Linkerd', [annotate({ 'linkerd.io/inject': 'enabled' })], true],
  ['injection is off', [annotate({ 'sidecar.istio.io/inject': 'false' })], false],
  ['the client port is excluded', [annotate({ ...ISTIO, [EXCLUDED]: '2000-3888,8090' })], false],
  ['no limit', [annotate(ISTIO), ['ConfigMap data.ZK_MAX_CLIENT_CNXNS', '0']], false],
  ['a raised limit', [annotate(ISTIO), ['ConfigMap data.ZK_MAX_CLIENT_CNXNS', '2000']], false],
])(
  'the limit of connections per address is reported behind a sidecar (case: %s)',
  async (_, changes, expected) => {
    const [result] = await checkManifestDocuments(applyChanges(loadBaseManifest(), ...changes));
    expect(result?.findings.some(({ code }) => code === 'ZK-MANIFEST-050')).toBe(expected);
  },
);
