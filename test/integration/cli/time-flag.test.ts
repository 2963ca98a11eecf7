import { execa } from 'execa';
import { expect, it } from 'vitest';

const MODULE = new URL('../../../src/cli/time-flag.ts', import.meta.url).href;

/** Reads a time in a process without Temporal, which the builds of Node.js from Homebrew and conda-forge lack. */
async function readTime(text: string, TZ: string): Promise<string> {
  const script = `delete globalThis.Temporal; (await import('${MODULE}')).readTimeFlag('--at', process.argv[1]);`;
  const args = ['--input-type=module', '--eval', script, text];
  return (await execa(process.execPath, args, { env: { TZ }, reject: false })).stderr;
}

it.each(['', 'UTC', 'Asia/Shanghai', ':/usr/share/zoneinfo/Asia/Tokyo', 'CST-8', 'EST5EDT'])(
  'a local time means what it does to date(1) with TZ=%s',
  async (TZ) => {
    const { stdout } = await execa('date', ['-d', '2026-07-01 12:00:00', '+%s'], { env: { TZ } });
    const expected = new Date(Number(stdout) * 1_000).toISOString();
    expect(await readTime('2026-07-01 12:00:00,000', TZ)).toBe(`--at is ${expected} (UTC)`);
  },
);

it.each(['CET-1CEST,M3.5.0,M10.5.0/3', 'IST-5:30', 'GMT+8', 'JST', 'Europe/Nowhere'])(
  'a time needs its own zone with TZ=%s',
  async (TZ) => {
    expect(await readTime('2026-07-01 12:00:00', TZ)).toContain('it has no time zone');
    expect(await readTime('2026-07-01 12:00:00+02:00', TZ)).toBe('--at is 2026-07-01T10:00:00.000Z (UTC)');
  },
);
