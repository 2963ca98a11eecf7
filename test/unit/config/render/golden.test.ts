import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { resolveConfig } from '../../../../src/config/resolve.ts';
import { createFakeMachine, type MachineDescription } from '../../../support/fake-machine.ts';

/**
 * Each subdirectory contains one test input (machine.json) and the exact files that it must produce.
 * Run `vitest -u` to update the expected files, and review the changes with `git diff`.
 */
const GOLDEN_DIR = join(import.meta.dirname, '../../../fixtures/golden');
const directories = readdirSync(GOLDEN_DIR, { withFileTypes: true }).filter((entry) => entry.isDirectory());

describe.each(directories.map(({ name }) => name))('the golden configuration %s', (name) => {
  const directory = join(GOLDEN_DIR, name);
  const description = JSON.parse(readFileSync(join(directory, 'machine.json'), 'utf8')) as MachineDescription;
  const resolveGolden = () =>
    resolveConfig(createFakeMachine(description), { versionAssumption: { kind: 'nothing' } });

  it('renders files that match the recorded copies', async () => {
    const { config } = await resolveGolden();
    expect(config).toBeDefined();
    for (const { path, content } of config?.plan.files ?? []) {
      const file = basename(path);
      if (file !== 'logback.xml') await expect(content).toMatchFileSnapshot(join(directory, file));
      else {
        // The generated logback.xml differs between test cases only in the server id. The test replaces the id
        // with a placeholder, so that all cases can share one expected file.
        const myidTag = `[myid:${config?.ensemble.myid}]`;
        expect(content).toContain(myidTag);
        const sharedPath = join(GOLDEN_DIR, file);
        await expect(content.replace(myidTag, '[myid:ID]')).toMatchFileSnapshot(sharedPath);
      }
    }
  });

  it('renders the java command recorded in java-command.txt', async () => {
    const { config } = await resolveGolden();
    const { file, args } = config?.plan.java ?? { file: '', args: [] };
    await expect(`${[file, ...args].join('\n')}\n`).toMatchFileSnapshot(join(directory, 'java-command.txt'));
  });

  it('produces the file modes and findings recorded in findings.txt', async () => {
    const { findings, config } = await resolveGolden();
    const modes = config?.plan.files.map(({ path, mode }) => `${mode.toString(8)} ${path}`) ?? [];
    const findingLines = findings.map(({ severity, code, subject }) => `${severity} ${code} ${subject}`);
    const lines = [...modes, ...findingLines];
    await expect(`${lines.join('\n')}\n`).toMatchFileSnapshot(join(directory, 'findings.txt'));
  });
});
