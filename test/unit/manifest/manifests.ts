import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { formatFindingLine } from '../../../src/findings/finding.ts';
import { checkKubernetesObjects } from '../../../src/manifest/check-manifest.ts';
import { extractObjects } from '../../../src/manifest/objects/objects.ts';
import { parseManifest } from '../../../src/manifest/objects/parse.ts';
import { valueAt, type YamlValue } from '../../../src/manifest/objects/yaml-value.ts';
import type { CheckResult } from '../../../src/manifest/result.ts';

export const KUBERNETES_MANIFESTS_DIR = join(import.meta.dirname, '../../../image/kubernetes');

/** Reads files under image/kubernetes and joins them into one multi-document YAML string. */
export function readManifestFiles(...files: readonly string[]): string {
  return files.map((file) => readFileSync(join(KUBERNETES_MANIFESTS_DIR, file), 'utf8')).join('\n---\n');
}

/** Returns the parsed YAML documents of the kustomize base in image/kubernetes, which deploys three members. */
export const loadBaseManifest = () =>
  parseYamlDocuments(
    readManifestFiles(
      'base/config.yaml',
      'base/services.yaml',
      'base/disruption-budget.yaml',
      'base/stateful-set.yaml',
    ),
  );

/** Returns the parsed YAML documents of the manifest from the Kubernetes ZooKeeper tutorial. */
export const loadTutorialManifest = () => parseYamlDocuments(readManifestFiles('tutorial.yaml'));

/** Parses YAML text into documents, and throws if it is invalid. */
export function parseYamlDocuments(text: string): YamlValue[] {
  const parsed = parseManifest(text);
  if (!parsed.ok) throw new Error(parsed.problem);
  return [...parsed.documents];
}

/**
 * The paths to the pod spec and to the ZooKeeper container in the StatefulSet, in the format that
 * applyChanges expects.
 */
export const POD = 'StatefulSet spec.template.spec';
export const CONTAINER = `${POD}.containers[0]`;

/**
 * One edit to a manifest: the location of a field and its new value. A location names an object and a path in it,
 * such as `StatefulSet spec.replicas` or `Service/zk-client spec.selector`.
 */
export type Change = readonly [location: string, value: YamlValue];

/** Returns a copy of the documents with the changes applied. A change whose value is undefined deletes the field. */
export function applyChanges(documents: readonly YamlValue[], ...changes: readonly Change[]): YamlValue[] {
  const copies = structuredClone([...documents]);
  for (const [location, value] of changes) setAt(copies, location, value);
  return copies;
}

function setAt(documents: readonly YamlValue[], location: string, value: YamlValue): void {
  const [title = '', path = ''] = location.split(' ');
  const [kind, name] = title.split('/');
  const document = documents.find(
    (tree) =>
      valueAt(tree, 'kind') === kind && (name === undefined || valueAt(tree, 'metadata', 'name') === name),
  );
  // Split the path into keys. A key that contains dots is written in brackets: metadata.labels[app.kubernetes.io/name].
  const keys = path.match(/[^.[\]]+|(?<=\[)[^\]]+/g) ?? [];
  const last = keys.pop() as string;
  let parent = document as Record<string, YamlValue>;
  for (const key of keys) {
    parent[key] ??= {};
    parent = parent[key] as Record<string, YamlValue>;
  }
  if (parent === undefined) throw new Error(`nothing at ${location}`);
  if (value === undefined) delete parent[last];
  else parent[last] = value;
}

/** Checks the YAML documents as the `check --manifest` command does, and returns one result per workload. */
export function checkManifestDocuments(documents: readonly YamlValue[]): Promise<CheckResult[]> {
  return checkKubernetesObjects(extractObjects(documents), { kind: 'newest' });
}

/**
 * Checks the documents and summarizes each error, warning or note like `error ZK-MANIFEST-015 StatefulSet/zk
 * spec.replicas`.
 */
export async function listFindings(documents: readonly YamlValue[]): Promise<string[]> {
  return (await checkManifestDocuments(documents)).flatMap(({ findings }) =>
    findings.map(({ severity, code, subject }) => `${severity} ${code} ${subject}`),
  );
}

/** Checks the documents and returns the full text of each error, warning or note. */
export async function listManifestFindingLines(documents: readonly YamlValue[]): Promise<string[]> {
  return (await checkManifestDocuments(documents)).flatMap(({ findings }) => findings.map(formatFindingLine));
}
