import { readYamlDocuments, YamlLimitError } from './yaml-documents.ts';
import { entriesAt, hasValueAt, stringAt, valueAt, type YamlValue } from './yaml-value.ts';

/**
 * Parses a multi-document YAML file, and never throws. Kubernetes manifests are read as YAML 1.1, as kubectl and Helm
 * do, so `yes` and `on` are booleans. Compose files are read as YAML 1.2. If a key occurs twice, the last value wins.
 * That is not reported, because kubectl, Helm and Compose either do the same or reject the file themselves.
 */
export function parseManifest(
  text: string,
): { ok: true; documents: YamlValue[] } | { ok: false; problem: string; exceedsLimit: boolean } {
  try {
    const documents = parseDocuments(text, '1.1');
    if (!documents.some(isComposeDocument)) return { ok: true, documents };
    return { ok: true, documents: parseDocuments(text, '1.2') };
  } catch (error) {
    const [problem = ''] = (error instanceof Error ? error.message : String(error)).split('\n', 1);
    // Ten lines of aliases can expand to gigabytes, which the yaml package refuses.
    return {
      ok: false,
      problem,
      exceedsLimit: error instanceof YamlLimitError || problem.startsWith('Excessive alias'),
    };
  }
}

function parseDocuments(text: string, version: '1.1' | '1.2'): YamlValue[] {
  return Array.from(readYamlDocuments(text, version), (tree) => {
    // A version 1 Compose file has its services at the top level, so it is wrapped in a `services` key here. A Helm
    // values file can look similar, and is told apart by its `enabled` keys.
    const isServiceEntry = ([, value]: readonly [string, unknown]) =>
      (hasValueAt(value, 'image') || hasValueAt(value, 'build')) && !hasValueAt(value, 'enabled');
    return entriesAt(tree).length > 0 && entriesAt(tree).every(isServiceEntry) ? { services: tree } : tree;
  });
}

/** Checks whether a document is a Compose file, which has `services` and no `kind`. */
export function isComposeDocument(document: YamlValue): boolean {
  return valueAt(document, 'kind') === undefined && entriesAt(document, 'services').length > 0;
}

/** Returns a message for each document that cannot be checked. Empty documents are skipped, as in kubectl. */
export function explainUnsupportedDocuments(documents: readonly YamlValue[]): string[] {
  return documents.flatMap((tree, index) => {
    const kind = stringAt(tree, 'kind');
    if (kind === 'Template') return `document ${index + 1} is an OpenShift template`;
    if (tree === null || tree === undefined || kind || isComposeDocument(tree)) return [];
    return `document ${index + 1} is neither a Kubernetes object (no kind) nor a Compose file (no services)`;
  });
}

/**
 * Explains why a file failed to parse, if it contains characters that were probably pasted from a web page or chat.
 * These are Markdown code fences and Unicode spaces. The result is undefined if the file has neither.
 */
export function explainPastedText(text: string): string | undefined {
  const lines = text.split('\n');
  const fenceLineIndex = lines.findIndex((line) => /^(```|~~~)/.test(line));
  if (fenceLineIndex >= 0) return `line ${fenceLineIndex + 1} is a Markdown code fence; remove it`;
  const unicodeSpaceLineIndex = lines.findIndex((line) =>
    /^[ -]*([\w."-]+:)? *[\u00a0\u2000-\u200b\u202f\u3000]/.test(line),
  );
  return unicodeSpaceLineIndex < 0
    ? undefined
    : `line ${unicodeSpaceLineIndex + 1} has a no-break space or another Unicode space; replace each with an ordinary space`;
}
