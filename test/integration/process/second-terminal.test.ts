import { expect, it } from 'vitest';
import { createTempDirectory, runEntrypoint } from '../../support/run-program.ts';
import { startContainer } from '../../support/supervised-process.ts';

it('without any settings, the `status` and `sanity` commands connect to the server that the same user started in another terminal', async () => {
  const HOME = createTempDirectory();
  const server = startContainer({ mode: 'standalone' }, { HOME });
  await server.waitUntilResponding();
  const port = server.variables['ZK_CLIENT_PORT'];

  const status = await runEntrypoint(['status', '--output', 'json'], { HOME });
  expect(status.stderr).toContain(`pid ${server.pid}`);
  expect(JSON.parse(status.stdout).members).toMatchObject([{ port: Number(port) }]);
  // The `sanity` command finds the server but then fails, because the fake JVM accepts no client sessions.
  const sanity = await runEntrypoint(['sanity', '--timeout', '1s'], { HOME });
  expect(sanity).toMatchObject({ exitCode: 69, stderr: expect.stringContaining(`pid ${server.pid}`) });

  expect((await runEntrypoint(['status'], { HOME: createTempDirectory() })).exitCode).toBe(78);
  expect((await runEntrypoint(['status'], { HOME, ZK_REPLICAS: 'abc' })).exitCode).toBe(78);
});
