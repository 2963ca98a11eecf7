import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { readStatefulSetSize } from '../../../../src/platform/network/kubernetes-api.ts';
import { createOpensslWorkspace } from '../../../support/openssl.ts';
import { createTempDirectory } from '../../../support/run-program.ts';

const { directory: serviceAccountDir, write, text, issue } = createOpensslWorkspace();
let server: Server | undefined;
issue('api', { extensions: ['subjectAltName=IP:127.0.0.1,IP:::ffff:127.0.0.1'] });
issue('other');
write('ca.crt', text('api.crt'));
write('token', 'mine\n');
write('namespace', 'prod');

afterEach(() => {
  server?.closeAllConnections();
  server?.close();
});

/**
 * Starts a fake Kubernetes API server that responds with `body`. Returns the KUBERNETES_SERVICE_* environment variables
 * for connecting to it.
 */
async function startApiServer(
  body: string | undefined,
  initialErrors: readonly number[] = [],
  host = '127.0.0.1',
) {
  const remainingErrors = [...initialErrors];
  server = createServer({ key: text('api.key'), cert: text('api.crt') }, (request, response) => {
    if (body === undefined) return;
    const status = remainingErrors.shift();
    if (status !== undefined) return void response.writeHead(status).end();
    const isKnownPath = request.url === '/apis/apps/v1/namespaces/prod/statefulsets/zk';
    response.writeHead(isKnownPath && request.headers.authorization === 'Bearer mine' ? 200 : 403);
    response.end(body);
  });
  server.listen(0, host);
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  return { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: String(port) };
}

describe('reading the StatefulSet from the Kubernetes API', () => {
  it('the client returns the replica count and the first ordinal, or an HTTP 403 error if access is denied', async () => {
    const variables = await startApiServer('{"spec":{"replicas":3,"ordinals":{"start":2}}}');
    expect(await readStatefulSetSize('zk', variables, 5_000, serviceAccountDir)).toEqual({
      replicas: 3,
      ordinalsStart: 2,
    });
    expect(await readStatefulSetSize('other', variables, 5_000, serviceAccountDir)).toMatchObject({
      problem: 'responded with HTTP 403',
    });
  });

  it.each([[[429]], [[503, 500]]])(
    'the client retries after temporary HTTP errors (status codes: %j)',
    async (initialErrors) => {
      const variables = await startApiServer('{"spec":{}}', initialErrors);
      expect(await readStatefulSetSize('zk', variables, 5_000, serviceAccountDir)).toEqual({
        replicas: 1,
        ordinalsStart: 0,
      });
    },
  );

  it('the client returns an error if the request times out or the response is malformed', async () => {
    const problem = expect.any(String);
    expect(await readStatefulSetSize('zk', await startApiServer(undefined), 300, serviceAccountDir)).toEqual({
      problem,
    });
    expect(await readStatefulSetSize('zk', await startApiServer('{}'), 300, serviceAccountDir)).toEqual({
      problem,
    });
  });

  it('the client accepts an API server on an IPv6 address if the server’s certificate lists that address', async () => {
    const variables = await startApiServer('{"spec":{}}', [], '::ffff:127.0.0.1');
    expect(await readStatefulSetSize('zk', variables, 5_000, serviceAccountDir)).toHaveProperty(
      'replicas',
      1,
    );
  });

  it('the client rejects an API server whose certificate does not list its address', async () => {
    const variables = await startApiServer('{"spec":{}}', [], '127.0.0.2');
    expect(await readStatefulSetSize('zk', variables, 300, serviceAccountDir)).toHaveProperty('problem');
  });

  it('the client rejects an API server whose certificate was issued by an untrusted CA', async () => {
    const variables = await startApiServer('{"spec":{"replicas":0}}');
    const other = createTempDirectory();
    for (const name of ['token', 'namespace']) writeFileSync(join(other, name), text(name));
    writeFileSync(join(other, 'ca.crt'), text('other.crt'));
    expect(await readStatefulSetSize('zk', variables, 300, other)).toHaveProperty('problem');
  });

  it('the client returns nothing if it runs outside a pod or has no service account token', async () => {
    expect(await readStatefulSetSize('zk', {}, 100, serviceAccountDir)).toBeUndefined();
    const variables = { KUBERNETES_SERVICE_HOST: '127.0.0.1', KUBERNETES_SERVICE_PORT: '1' };
    expect(
      await readStatefulSetSize('zk', variables, 100, join(serviceAccountDir, 'nowhere')),
    ).toBeUndefined();
  });
});
