/** Gets the Certificates of a test issued: by cert-manager if the cluster has it, and otherwise with OpenSSL. */
import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished } from 'vitest';
import { eventually } from '../cluster-ensemble/cluster.ts';
import type { Namespace } from '../cluster-ensemble/namespace.ts';
import { CA_EXTENSION, createOpensslWorkspace } from '../openssl.ts';
import { getTestJavaHome } from '../real-members.ts';

interface Certificate {
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly secretName: string;
    readonly secretTemplate?: object;
    readonly issuerRef: { readonly name: string };
    readonly isCA?: boolean;
    readonly commonName: string;
    readonly dnsNames?: readonly string[];
    readonly usages?: readonly string[];
    readonly privateKey: { readonly rotationPolicy: string };
    readonly additionalOutputFormats?: readonly object[];
    readonly keystores?: { readonly jks?: { readonly password?: string } };
  };
  readonly status?: { readonly conditions: readonly { readonly type: string }[] };
}

interface Issuer {
  readonly metadata: { readonly name: string };
  readonly spec: { readonly ca?: { readonly secretName: string } };
}

interface Secret {
  readonly metadata: { readonly name: string; readonly annotations?: Readonly<Record<string, string>> };
  readonly data?: Readonly<Record<string, string>>;
}

const ISSUER_ANNOTATION = 'cert-manager.io/issuer-name';
const STAND_IN_LABEL = 'zk-test-stand-in';
const openssl = createOpensslWorkspace();

export async function useCertManager(namespace: Namespace): Promise<void> {
  const realDefinitions = await namespace.kubectl(
    'get',
    'crds',
    `--selector=!${STAND_IN_LABEL}`,
    '--output=name',
  );
  if (realDefinitions.includes('certificates.cert-manager.io')) return;
  await namespace.apply(...['Certificate', 'Issuer'].map(defineResource));
  await eventually(() => namespace.kubectl('get', 'certificates,issuers'));
  let isFinished = false;
  const issuing = (async () => {
    while (!isFinished) {
      // Like a controller, it tries again after an error.
      await issuePending(namespace).catch((error) => process.stderr.write(`${error}\n`));
      await sleep(3_000);
    }
  })();
  onTestFinished(() => {
    isFinished = true;
    return issuing;
  });
}

/** Returns the files of an issued Secret, as a client needs them. */
export async function readTlsSecret(namespace: Namespace, name: string) {
  const { data } = await eventually(() => namespace.get<{ data: Record<string, string> }>('secret', name));
  const read = (key: string) => Buffer.from(data[key] ?? '', 'base64').toString();
  return { ca: read('ca.crt'), cert: read('tls.crt'), key: read('tls.key') };
}

/** Triggers a renewal as `cmctl renew` does, and waits for the new certificate. */
export async function renewCertificate(namespace: Namespace, name: string): Promise<void> {
  const { cert } = await readTlsSecret(namespace, name);
  await setCondition(namespace, name, 'Issuing');
  await eventually(async () => expect((await readTlsSecret(namespace, name)).cert).not.toBe(cert));
}

/** Renews the CAs, and then the other certificates, except those whose Issuer is gone. */
export async function renewAllCertificates(namespace: Namespace): Promise<void> {
  const issuers = (await namespace.kubectl('get', 'issuers', '--output=name')).split('\n');
  const { items } = await namespace.get<{ items: Certificate[] }>('certificates');
  const renewable = items.filter(({ spec }) =>
    issuers.some((name) => name.endsWith(`/${spec.issuerRef.name}`)),
  );
  for (const isCA of [true, undefined]) {
    const group = renewable.filter(({ spec }) => spec.isCA === isCA);
    await Promise.all(group.map(({ metadata }) => renewCertificate(namespace, metadata.name)));
  }
}

function setCondition(namespace: Namespace, name: string, type: string): Promise<string> {
  const conditions = [{ type, status: 'True', lastTransitionTime: new Date().toISOString() }];
  const patch = `--patch=${JSON.stringify({ status: { conditions } })}`;
  return namespace.kubectl('patch', 'certificate', name, '--subresource=status', '--type=merge', patch);
}

function defineResource(kind: string) {
  const plural = `${kind.toLowerCase()}s`;
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.cert-manager.io`, labels: { [STAND_IN_LABEL]: 'true' } },
    spec: {
      group: 'cert-manager.io',
      scope: 'Namespaced',
      names: { kind, plural },
      versions: [{ name: 'v1', served: true, storage: true, schema, subresources: { status: {} } }],
    },
  };
}

/** Issues each Certificate that is being renewed, or whose Secret is missing or from another issuer. */
async function issuePending(namespace: Namespace): Promise<void> {
  const { items } = await namespace.get<{ items: Certificate[] }>('certificates');
  const { items: secrets } = await namespace.get<{ items: Secret[] }>(
    'secrets',
    '--field-selector=type=kubernetes.io/tls',
  );
  const find = (name: string) => secrets.find(({ metadata }) => metadata.name === name);
  const issued = new Set(
    secrets.filter(({ data }) => data?.['tls.crt']).map(({ metadata }) => metadata.name),
  );
  /** The Secret is read each time, because a test may have restored it. */
  const download = async (name: string) => {
    const files = await readTlsSecret(namespace, name);
    const file = `${namespace.name}-${name}`;
    openssl.write(`${file}.crt`, files.cert);
    openssl.write(`${file}.key`, files.key);
    return { ...files, file };
  };
  for (const { metadata, spec, status } of items) {
    const secret = find(spec.secretName);
    const isCurrent =
      (secret?.metadata.annotations?.[ISSUER_ANNOTATION] ?? spec.issuerRef.name) === spec.issuerRef.name;
    if (status?.conditions[0]?.type === 'Ready' && issued.has(spec.secretName) && isCurrent) continue;
    const { items: issuers } = await namespace.get<{ items: Issuer[] }>('issuers');
    const issuer = issuers.find(({ metadata: { name } }) => name === spec.issuerRef.name);
    if (issuer === undefined) continue;
    const authorityName = issuer.spec.ca?.secretName;
    if (authorityName !== undefined && !issued.has(authorityName)) continue;
    const file = `${namespace.name}-${spec.secretName}`;
    const authority = authorityName === undefined ? undefined : await download(authorityName);
    const keepsKey = secret !== undefined && spec.privateKey.rotationPolicy === 'Never';
    openssl.issue(file, {
      subject: `/CN=${spec.commonName}`,
      extensions: listExtensions(spec),
      ...(authority && { issuer: authority.file }),
      ...(keepsKey && { existingKeyFile: `${(await download(spec.secretName)).file}.key` }),
    });
    // The chain has every CA but the root, which is in ca.crt.
    const cert =
      openssl.text(`${file}.crt`) + (authority && authority.cert !== authority.ca ? authority.cert : '');
    const [key, ca] = [openssl.text(`${file}.key`), authority?.ca ?? cert];
    const password = spec.keystores?.jks?.password;
    const manifest = {
      apiVersion: 'v1',
      kind: 'Secret',
      type: 'kubernetes.io/tls',
      metadata: {
        ...spec.secretTemplate,
        name: spec.secretName,
        annotations: { [ISSUER_ANNOTATION]: spec.issuerRef.name },
      },
      stringData: {
        'tls.crt': cert,
        'tls.key': key,
        'ca.crt': ca,
        ...(spec.additionalOutputFormats && { 'tls-combined.pem': key + cert }),
      },
      ...(password && { data: createKeyStores(file, ca, password) }),
    };
    namespace.writeFile('issued.json', JSON.stringify(manifest));
    await namespace.kubectl('apply', '--server-side', '--force-conflicts', '--filename=issued.json');
    issued.add(spec.secretName);
    await setCondition(namespace, metadata.name, 'Ready');
  }
}

/** Returns the stores in base64. Java also reads a PKCS#12 file as JKS. */
function createKeyStores(file: string, ca: string, password: string) {
  const path = (name: string) => join(openssl.directory, name);
  openssl.openssl(
    `pkcs12 -export -in ${file}.crt -inkey ${file}.key -passout pass:${password} -out keystore.jks`,
  );
  rmSync(path('truststore.jks'), { force: true });
  const flags = [
    '-noprompt',
    '-storetype',
    'JKS',
    '-storepass',
    password,
    '-keystore',
    path('truststore.jks'),
  ];
  execFileSync(join(getTestJavaHome(), 'bin/keytool'), ['-importcert', ...flags], {
    input: ca,
    stdio: 'pipe',
  });
  return Object.fromEntries(
    ['keystore.jks', 'truststore.jks'].map((name) => [name, readFileSync(path(name), 'base64')]),
  );
}

function listExtensions({ isCA, dnsNames, usages = [] }: Certificate['spec']): string[] {
  // A CA that was lost and created again has the same subject, so only the key identifiers tell them apart.
  if (isCA) return [CA_EXTENSION, 'subjectKeyIdentifier=hash'];
  const purposes = usages.filter((usage) => usage.endsWith(' auth')).map((usage) => usage.replace(' a', 'A'));
  const names = dnsNames?.map((name) => `DNS:${name}`);
  return [
    'authorityKeyIdentifier=keyid',
    `extendedKeyUsage=${purposes}`,
    ...(names ? [`subjectAltName=${names}`] : []),
  ];
}
