/** An API server for kubectl that stores Secrets, and lists Issuers and Certificates. */
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { listenForTest } from '../../support/tcp-servers.ts';

type Files = Readonly<Record<string, string>>;

const GROUP = 'cert-manager.io';
const KINDS: Files = { secrets: 'Secret', issuers: 'Issuer', certificates: 'Certificate' };

const convert = (files: Files, from: BufferEncoding, to: BufferEncoding): Files =>
  Object.fromEntries(
    Object.entries(files).map(([key, value]) => [key, Buffer.from(value, from).toString(to)]),
  );

const listResources = (groupVersion: string, ...names: string[]) => ({
  kind: 'APIResourceList',
  groupVersion,
  resources: names.map((name) => ({
    name,
    singularName: name.slice(0, -1),
    kind: KINDS[name],
    namespaced: true,
    verbs: [],
  })),
});

const DISCOVERY: Readonly<Record<string, object>> = {
  '/api': { kind: 'APIVersions', versions: ['v1'] },
  '/apis': {
    kind: 'APIGroupList',
    groups: [{ name: GROUP, versions: [{ groupVersion: `${GROUP}/v1`, version: 'v1' }] }],
  },
  '/api/v1': listResources('v1', 'secrets'),
  [`/apis/${GROUP}/v1`]: listResources(`${GROUP}/v1`, 'issuers', 'certificates'),
};

/** Each Secret has a self-signed Certificate of the same name. */
export async function startSecretStore(
  issuers: readonly string[],
  initial: readonly (readonly [string, Files])[],
) {
  const secrets = new Map(initial);

  function answer(method: string, { pathname: path, searchParams }: URL, body: string): object | undefined {
    const [, plural, name] = /\/namespaces\/default\/(\w+)(?:\/(.+))?$/.exec(path) ?? [];
    if (plural === undefined) return DISCOVERY[path];
    const apiVersion = plural === 'secrets' ? 'v1' : `${GROUP}/v1`;
    const describe = (each: string) => ({
      apiVersion,
      kind: KINDS[plural],
      metadata: { name: each, namespace: 'default' },
      ...(plural === 'secrets'
        ? { data: convert(secrets.get(each) ?? {}, 'utf8', 'base64') }
        : { spec: { issuerRef: { name: 'zk-self-signed' } } }),
    });
    if (method === 'POST' || method === 'PATCH') {
      const { metadata, data } = JSON.parse(body);
      secrets.set(metadata.name, convert(data, 'base64', 'utf8'));
      return describe(metadata.name);
    }
    const names = plural === 'issuers' ? issuers : [...secrets.keys()];
    const selected = names.filter((each) =>
      [null, `metadata.name=${each}`].includes(searchParams.get('fieldSelector')),
    );
    if (name === undefined)
      return { apiVersion, kind: `${KINDS[plural]}List`, items: selected.map(describe) };
    if (!names.includes(name)) return undefined;
    if (method === 'GET') return describe(name);
    if (plural === 'secrets') secrets.delete(name);
    return { apiVersion: 'v1', kind: 'Status', status: 'Success' };
  }

  const server = await listenForTest(
    createServer(async (request, response) => {
      const result = answer(
        request.method ?? '',
        new URL(request.url ?? '', 'http://localhost'),
        await text(request),
      );
      response.writeHead(result ? 200 : 404, { 'content-type': 'application/json' });
      response.end(
        JSON.stringify(
          result ?? { apiVersion: 'v1', kind: 'Status', status: 'Failure', reason: 'NotFound', code: 404 },
        ),
      );
    }),
  );
  return {
    url: `http://127.0.0.1:${server.port}`,
    secrets,
    close: async () => server[Symbol.asyncDispose](),
  };
}
