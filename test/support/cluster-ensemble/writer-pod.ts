import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'tsup';
import { IMAGE_NAME, STEP_TIMEOUT_MS } from './cluster.ts';
import type { Namespace } from './namespace.ts';

/** The arguments of kubectl that start the writer program in its pod. */
export const WRITER_COMMAND = ['exec', '--stdin', 'writer', '--', 'node', '/program/writer.mjs'];

const CONTROL_PLANE_LABEL = 'node-role.kubernetes.io/control-plane';

/**
 * Creates the pod in which the test clients run, unless it already exists. The pod uses the image under test,
 * because that image contains Node.js. It runs on the control plane node, which no test drains or turns off.
 */
export async function createWriterPod(namespace: Namespace): Promise<void> {
  const metadata = { name: 'writer' };
  const data = { 'writer.mjs': await bundleProgram(join(namespace.directory, 'writer')) };
  const container = {
    name: 'writer',
    image: IMAGE_NAME,
    args: ['sleep', 'infinity'],
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
    // Request CPU, so that a busy node does not starve the clients and inflate the outages that they measure.
    resources: { requests: { cpu: '250m', memory: '128Mi' }, limits: { cpu: '2', memory: '4Gi' } },
    volumeMounts: [{ name: 'program', mountPath: '/program' }],
  };
  const spec = {
    nodeSelector: { [CONTROL_PLANE_LABEL]: '' },
    tolerations: [{ key: CONTROL_PLANE_LABEL, operator: 'Exists' }],
    securityContext: { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } },
    containers: [container],
    volumes: [{ name: 'program', configMap: metadata }],
  };
  await namespace.apply(
    { apiVersion: 'v1', kind: 'ConfigMap', metadata, data },
    { apiVersion: 'v1', kind: 'Pod', metadata, spec },
  );
  await namespace.kubectl('wait', '--for=condition=Ready', 'pod/writer', `--timeout=${STEP_TIMEOUT_MS}ms`);
}

async function bundleProgram(outDir: string): Promise<string> {
  await build({
    config: false,
    silent: true,
    entry: { writer: join(import.meta.dirname, 'writer-program.ts') },
    outDir,
    format: 'esm',
    target: 'node26',
    noExternal: [/./],
    outExtension: () => ({ js: '.mjs' }),
    // Define `require`, because node-zookeeper-client is a CommonJS package and calls it even when bundled as
    // an ES module.
    banner: { js: "const require = process.getBuiltinModule('module').createRequire(import.meta.url);" },
  });
  return readFileSync(join(outDir, 'writer.mjs'), 'utf8');
}
