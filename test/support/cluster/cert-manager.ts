/** Gets the Certificates of a test issued: by cert-manager if the cluster has it, and otherwise with OpenSSL. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished } from 'vitest';
import { eventually } from '../cluster-ensemble/cluster.ts';
import type { Namespace } from '../cluster-ensemble/namespace.ts';
import { CA_EXTENSION, createOpensslWorkspace } from '../openssl.ts';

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
  };
  readonly status?: { readonly conditions: readonly { readonly type: string }[] };
}

interface Issuer {
  readonly metadata: { readonly name: string };
  readonly spec: { readonly ca?: { readonly secretName: string } };
}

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

/** Issues each Certificate that is being renewed or whose Secret is missing. */
async function issuePending(namespace: Namespace): Promise<void> {
  const { items } = await namespace.get<{ items: Certificate[] }>('certificates');
  const secrets = new Set((await namespace.kubectl('get', 'secrets', '--output=name')).split('\n'));
  const exists = (name: string) => secrets.has(`secret/${name}`);
  /** Returns the name of the files. The Secret is read each time, because a test may have restored it. */
  const download = async (name: string) => {
    const { cert, key } = await readTlsSecret(namespace, name);
    openssl.write(`${namespace.name}-${name}.crt`, cert);
    openssl.write(`${namespace.name}-${name}.key`, key);
    return `${namespace.name}-${name}`;
  };
  for (const { metadata, spec, status } of items) {
    if (status?.conditions[0]?.type === 'Ready' && exists(spec.secretName)) continue;
    const issuer = await namespace.get<Issuer>('issuer', spec.issuerRef.name);
    const authority = issuer.spec.ca?.secretName;
    if (authority !== undefined && !exists(authority)) continue;
    const file = `${namespace.name}-${spec.secretName}`;
    const authorityFile = authority && (await download(authority));
    const keepsKey = exists(spec.secretName) && spec.privateKey.rotationPolicy === 'Never';
    openssl.issue(file, {
      subject: `/CN=${spec.commonName}`,
      extensions: listExtensions(spec),
      ...(authorityFile && { issuer: authorityFile }),
      ...(keepsKey && { existingKeyFile: `${await download(spec.secretName)}.key` }),
    });
    const [cert, key] = [openssl.text(`${file}.crt`), openssl.text(`${file}.key`)];
    await namespace.apply({
      apiVersion: 'v1',
      kind: 'Secret',
      type: 'kubernetes.io/tls',
      metadata: { ...spec.secretTemplate, name: spec.secretName },
      stringData: {
        'tls.crt': cert,
        'tls.key': key,
        'ca.crt': openssl.text(`${authorityFile ?? file}.crt`),
        ...(spec.additionalOutputFormats && { 'tls-combined.pem': key + cert }),
      },
    });
    secrets.add(`secret/${spec.secretName}`);
    await setCondition(namespace, metadata.name, 'Ready');
  }
}

function listExtensions({ isCA, dnsNames, usages = [] }: Certificate['spec']): string[] {
  // A new CA has the subject of the old one, so only the key identifiers tell them apart.
  if (isCA) return [CA_EXTENSION, 'subjectKeyIdentifier=hash'];
  const purposes = usages.filter((usage) => usage.endsWith(' auth')).map((usage) => usage.replace(' a', 'A'));
  const names = dnsNames?.map((name) => `DNS:${name}`);
  return [
    'authorityKeyIdentifier=keyid',
    `extendedKeyUsage=${purposes}`,
    ...(names ? [`subjectAltName=${names}`] : []),
  ];
}
