/** Gives a namespace the rules of a company's platform. */
import { expect, onTestFinished } from 'vitest';
import { eventually } from '../cluster-ensemble/cluster.ts';
import type { Namespace } from '../cluster-ensemble/namespace.ts';
import { readDocumentedBlocks } from './documentation.ts';

const REPOSITORY = 'registry.example/zk-entrypoint';

/** What the installation guide asks for (three members, three containers of managed upgrades and two of backups), and the writer. */
const QUOTA = {
  'requests.cpu': '2250m',
  'requests.memory': `${3 * 1_024 + 5 * 128 + 128}Mi`,
  'limits.cpu': `${3 * 2 + 3 + 2 + 2}`,
  'limits.memory': `${3 * 1_024 + 3 * 256 + 2 * 1_024 + 4_096}Mi`,
};

const CONTAINERS = 'object.spec.containers + object.spec.?initContainers.orValue([])';
const RULES = {
  limits: `(${CONTAINERS}).all(c, ['cpu', 'memory'].all(name, name in c.resources.?limits.orValue({})))`,
  digests: `(${CONTAINERS}).all(c, c.image.contains('@sha256:'))`,
};

/** Enforces a quota, limits and digests. Returns the Helm flag with the values that the installation guide gives for them. */
export async function enforcePolicies(namespace: Namespace): Promise<string> {
  const { name } = namespace;
  const head = { apiVersion: 'admissionregistration.k8s.io/v1', metadata: { name } };
  onTestFinished(async () => {
    await namespace.kubectl('delete', 'validatingadmissionpolicybinding,validatingadmissionpolicy', name);
  });
  await namespace.apply(
    { apiVersion: 'v1', kind: 'ResourceQuota', metadata: { name: 'compute' }, spec: { hard: QUOTA } },
    {
      ...head,
      kind: 'ValidatingAdmissionPolicy',
      spec: {
        matchConstraints: {
          namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': name } },
          resourceRules: [
            { apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] },
          ],
        },
        matchConditions: [
          { name: 'not-the-writer', expression: "object.metadata.?name.orValue('') != 'writer'" },
        ],
        validations: Object.entries(RULES).map(([rule, expression]) => ({
          expression,
          message: `${rule} are required`,
        })),
      },
    },
    {
      ...head,
      kind: 'ValidatingAdmissionPolicyBinding',
      spec: { policyName: name, validationActions: ['Deny'] },
    },
  );
  await expectDenied(namespace, {}, 'limits are required');
  await expectDenied(namespace, { limits: { cpu: '100m', memory: '64Mi' } }, 'digests are required');

  const values = readDocumentedBlocks('docs/install.md', 'Quotas and admission policies', 'yaml')[0]
    .replace('sha256:DIGEST', await findDigest(namespace, '3.9'))
    .replace('sha256:BACKUP_DIGEST', await findDigest(namespace, '3.9-backup'));
  namespace.writeFile('policies.yaml', values);
  return '--values=policies.yaml';
}

/** Waits until the API server has loaded the policy. */
function expectDenied(namespace: Namespace, resources: object, message: string): Promise<void> {
  const securityContext = {
    runAsNonRoot: true,
    allowPrivilegeEscalation: false,
    capabilities: { drop: ['ALL'] },
    seccompProfile: { type: 'RuntimeDefault' },
  };
  const image = `${REPOSITORY}:3.9`;
  const overrides = JSON.stringify({
    spec: { containers: [{ name: 'app', image, resources, securityContext }] },
  });
  const args = ['run', 'denied', `--image=${image}`, '--dry-run=server', `--overrides=${overrides}`];
  return eventually(() => expect(namespace.kubectl(...args)).rejects.toThrow(message));
}

function findDigest(namespace: Namespace, tag: string): Promise<string> {
  return eventually(async () => {
    const { items } = await namespace.get<{ items: { status: { images?: { names: string[] }[] } }[] }>(
      'nodes',
    );
    const pinned = items
      .flatMap(({ status }) => status.images ?? [])
      .find(({ names }) => names.includes(`${REPOSITORY}:${tag}`))
      ?.names.find((name) => name.startsWith(`${REPOSITORY}@`));
    if (pinned === undefined) throw new Error(`no node reports the digest of ${REPOSITORY}:${tag}`);
    return pinned.slice(REPOSITORY.length + 1);
  });
}
