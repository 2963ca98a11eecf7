import { promises, readdirSync } from 'node:fs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { diagnoseJvmExit } from '../../../../src/supervisor/shutdown/explain-exit.ts';
import { createTempDirectory } from '../../../support/run-program.ts';
import { createMember, createObservation, createVolume } from '../../../unit/supervisor/startup/member.ts';

/** Diagnoses a server that has exited without a useful error, while writes to its log volume fail with `code`. */
async function diagnoseExit(code: string) {
  const [dataDir, dataLogDir] = [createTempDirectory(), createTempDirectory()];
  const member = await createMember({ ZK_DATA_DIR: dataDir, ZK_DATA_LOG_DIR: dataLogDir });
  const { writeFile } = promises;
  const spy = vi
    .spyOn(promises, 'writeFile')
    .mockImplementation((path, ...rest) =>
      String(path).startsWith(dataLogDir)
        ? Promise.reject(Object.assign(new Error(code), { code }))
        : writeFile(path, ...rest),
    );
  onTestFinished(() => spy.mockRestore());
  const evidence = {
    resolution: {
      findingStore: { report: () => undefined },
      validationInput: { settings: member.config.settings, jvm: { variables: {} } },
    },
    member: { state: { member, observation: createObservation(member, createVolume(member)) } },
    fatalErrorMonitor: { readErrorLog: () => '' },
  };
  const reason = await diagnoseJvmExit(
    evidence as never,
    { servingMs: 1 } as never,
    { exitCode: 1 } as never,
  );
  return { reason, dataDir, dataLogDir };
}

it.each([
  ['EROFS', 'is on a read-only file system'],
  ['EIO', 'cannot be read or written: the device reports an error'],
])('the exit reason names a volume whose writes fail with %s', async (code, description) => {
  const { reason, dataDir, dataLogDir } = await diagnoseExit(code);
  expect(reason).toMatchObject({
    explanation: `${dataLogDir} ${description}`,
    remedy: expect.stringContaining('log of the node'),
  });
  expect(readdirSync(dataDir)).toEqual([]);
});

it('the exit reason does not blame a volume that only refuses the probe file', async () => {
  const { reason, dataLogDir } = await diagnoseExit('EACCES');
  expect(reason.explanation).not.toContain(dataLogDir);
});
