/** Helps to run a `zk-entrypoint` command in a member. */

/** For commands that read all of a member's data before they print anything. */
export const SCAN_TIMEOUT_MS = 1_800_000;

/** Converts parsed flags back to a command line: `{ dryRun: true, at: 'x' }` becomes `--dry-run --at=x`. */
export function formatFlags(
  flags: Readonly<Record<string, string | boolean | readonly string[] | undefined>>,
): string[] {
  return Object.entries(flags).flatMap(([name, value]) => {
    const flag = `--${name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
    if (typeof value === 'boolean') return value ? [flag] : [];
    return [value ?? []].flat().map((item) => `${flag}=${item}`);
  });
}

export function formatTimeout(ms: number | undefined): string | undefined {
  return ms === undefined ? undefined : `${ms}ms`;
}
