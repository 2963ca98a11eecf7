/** Kubernetes operators keep their zoo.cfg on the volume, at the path to which dynamic membership writes its own. */
import { tryReadText } from '../../platform/fs/read.ts';
import { replaceFileSync } from '../../platform/fs/write.ts';
import { getDynamicConfigDir, isRenderedServerConfig, ORIGINAL_CONFIG_SUFFIX } from '../render/zoo-cfg.ts';
import type { Settings } from '../settings/table.ts';

type Volume = Pick<Settings, 'dataDir'>;

/** Returns the content of that file, if another image has written it. */
export function readOriginalConfig({ dataDir }: Volume): string | undefined {
  const text = tryReadText(`${getDynamicConfigDir(dataDir)}/zoo.cfg`);
  return text && !isRenderedServerConfig(text) ? text : undefined;
}

/**
 * Copies another image's file for a rollback, and returns the path of the copy.
 * @throws WriteFailure
 */
export function saveOriginalConfig(volume: Volume): string | undefined {
  const text = readOriginalConfig(volume);
  const path = `${getDynamicConfigDir(volume.dataDir)}/zoo.cfg${ORIGINAL_CONFIG_SUFFIX}`;
  if (text === undefined) return undefined;
  replaceFileSync(path, text, 0o600);
  return path;
}
