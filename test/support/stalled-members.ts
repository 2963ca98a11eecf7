import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { EnsembleStatus } from '../../src/health/ensemble/ensemble-status.ts';
import { buildHangingVolumeEnv, buildHangingVolumeLibrary } from './local-ensemble/hanging-volume.ts';
import type { LocalMember } from './local-ensemble/member.ts';
import { write } from './local-ensemble/member-actions.ts';
import { Writer } from './local-ensemble/writer.ts';
import { createEntrypointLaunch, startMembers } from './real-members.ts';
import { createTempDirectory } from './run-program.ts';

/** Starts members for one test. `hangVolume` blocks their calls on the paths that start with `pathPrefix`. */
export async function startHangableMembers<Size extends number>(
  size: Size,
  { pathPrefix = 'data', env = {} }: { pathPrefix?: string; env?: Readonly<Record<string, string>> } = {},
) {
  const library = buildHangingVolumeLibrary(createTempDirectory());
  if ('problem' in library) throw new Error(library.problem);
  const ensemble = await startMembers({
    size,
    launch: (spec) => {
      const paths = { volume: join(spec.directory, pathPrefix), triggerFile: join(spec.directory, 'hangs') };
      return createEntrypointLaunch({ ...env, ...buildHangingVolumeEnv(library.path, paths) })(spec);
    },
  });
  onTestFinished(() => ensemble.close());
  return ensemble;
}

/** Returns the function that lets the volume recover. */
export function hangVolume({ directory }: LocalMember): () => void {
  writeFileSync(join(directory, 'hangs'), '');
  return () => rmSync(join(directory, 'hangs'), { force: true });
}

/** Starts a client that writes below /written until the test ends. */
export async function startWriter(members: readonly LocalMember[]): Promise<Writer> {
  await write(members[0] as LocalMember, '/written', '');
  const writer = new Writer(members, '/written', { pauseMs: 20 });
  onTestFinished(async () => void (await writer.end()));
  return writer;
}

export async function fetchEnsembleStatus(member: LocalMember) {
  const { exitCode, stdout } = await member.run(['status', '--output', 'json']);
  return { exitCode, ...(JSON.parse(stdout) as EnsembleStatus) };
}

export async function fetchHealthText({ host, healthPort }: LocalMember, path: string): Promise<string> {
  return (await fetch(`http://${host}:${healthPort}${path}`)).text();
}
