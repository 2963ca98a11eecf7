import { type ConfigResolution, resolveConfig } from '../config/resolve.ts';
import type { FlagsOf } from './definitions.ts';
import { buildResolveOptions } from './load-config.ts';
import { createLocalMachine } from './machine.ts';
import { printToStderr } from './output.ts';

const EXAMPLE_DOMAIN = 'zk-headless.default.svc.cluster.local';
const EXAMPLE_REPLICAS = '3';

/**
 * Lets the `render` command work outside Kubernetes, by resolving the settings as if for the first pod of an
 * example StatefulSet. The assumed values are printed to stderr.
 *
 * Returns undefined if the command runs in a pod, or if the settings already identify a member. It also
 * returns undefined if the settings identify no member even with the assumed values.
 */
export async function previewExamplePod(
  { validationInput, findings, settings }: ConfigResolution,
  flags: FlagsOf<'render'>,
): Promise<ConfigResolution | undefined> {
  if (validationInput.ensemble !== undefined || createLocalMachine().platform === 'kubernetes')
    return undefined;
  const isReplicaCountMissing = findings.some(({ code }) => code === 'ZK-SETTING-006');
  const hostName =
    flags.hostname ??
    `${settings.podName ?? `zk-${settings.ordinalsStart}`}`.replace(
      /^[^.]*$/,
      `$&.${settings.domain ?? EXAMPLE_DOMAIN}`,
    );
  const machine = createLocalMachine({
    ...process.env,
    ...(isReplicaCountMissing && { ZK_REPLICAS: EXAMPLE_REPLICAS }),
  });
  const preview = await resolveConfig(machine, { ...(await buildResolveOptions(flags)), hostName });
  if (preview.validationInput.ensemble === undefined) return undefined;
  if (flags.hostname === undefined)
    printToStderr(`this is not a pod, so the preview is for ${hostName}; choose another pod with --hostname`);
  if (!isReplicaCountMissing) return preview;
  printToStderr(
    `the preview assumes ZK_REPLICAS=${EXAMPLE_REPLICAS}; set it in the environment or with --env-file`,
  );
  const origins = new Map(preview.origins).set('replicas', {
    kind: 'default',
    label: 'assumed for this preview',
  });
  return { ...preview, origins };
}
