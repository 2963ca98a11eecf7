import type { ConfigResolution } from '../../../../src/config/resolve.ts';

/** Returns the entries of the zoo.cfg that the `start` command would write. */
export function parseRenderedZooCfg({ unvalidatedConfig }: ConfigResolution): Map<string, string> {
  const text = unvalidatedConfig?.plan.files.find(({ path }) => path.endsWith('/zoo.cfg'))?.content ?? '';
  const lines = text.split('\n').filter((line) => line !== '' && !line.startsWith('#'));
  return new Map(lines.map((line) => line.split(/=(.*)/s).slice(0, 2) as [string, string]));
}
