import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { startEnsemble } from '../../support/local-ensemble/ensemble.ts';
import { listOwnedProcesses } from '../../support/local-ensemble/processes.ts';

// Cleanup matters because leaked processes and files disturb other tests, and their source is hard to find.
it('closing a local test ensemble kills all its processes and removes its directory', async () => {
  // To make the cleanup difficult, each fake member ignores SIGTERM and starts a child process in a separate session.
  const args = ['-c', 'trap "" TERM; setsid sleep 1000 & wait'];
  const launch = () => ({ file: '/bin/sh', args, env: { PATH: process.env['PATH'] ?? '' } });
  const ensemble = await startEnsemble({ size: 2, launch });
  await expect.poll(() => ensemble.processes().length).toBe(4);
  await ensemble.close();
  expect([ensemble.processes(), existsSync(ensemble.directory)]).toEqual([[], false]);
});

it.each(['SIGKILL', 'SIGTERM'] as const)(
  'the processes and files of a local test ensemble are removed when the process that started it is killed (signal: %s)',
  async (signal) => {
    const program = `
      const { startEnsemble } = await import('${new URL('../../support/local-ensemble/ensemble.ts', import.meta.url)}');
      const launch = () => ({ file: '/bin/sh', args: ['-c', 'trap "" TERM; sleep 1000'], env: process.env });
      console.log((await startEnsemble({ size: 2, launch })).directory);`;
    const nodeArgs = ['--input-type=module', '--eval', program];
    const parent = spawn(process.execPath, nodeArgs, { stdio: ['ignore', 'pipe', 'inherit'] });
    onTestFinished(() => void parent.kill('SIGKILL'));
    let output = '';
    parent.stdout.on('data', (chunk) => {
      output += chunk;
    });
    await expect.poll(() => output, { message: 'the directory that the ensemble prints' }).toMatch(/\n$/);
    const directory = output.trimEnd();
    await expect.poll(() => listOwnedProcesses(directory).length).toBe(4);
    parent.kill(signal);
    await expect.poll(() => listOwnedProcesses(directory).length || existsSync(directory)).toBe(false);
  },
);
