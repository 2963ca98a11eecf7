import { formatColumns } from '../util/escape.ts';
import { wrapWords } from '../util/wrap-words.ts';
import { type FindingCode, findingCatalog } from './catalog.ts';
import type { Finding } from './finding.ts';
import { failsInStrictMode } from './store.ts';

export const sortedCodes = (Object.keys(findingCatalog) as FindingCode[]).toSorted();

const ADMIN_GUIDE_URL = 'https://zookeeper.apache.org/doc/current/zookeeperAdmin.html';
const KUBERNETES_DOCS_URL = 'https://kubernetes.io/docs';

/**
 * Links to background reading, indexed by the category of a code, such as JVM in ZK-JVM-003. Codes of other categories
 * link to the ZooKeeper Administrator's Guide.
 */
const LINKS_BY_CATEGORY: Readonly<Record<string, string>> = {
  DISTRIBUTION: 'https://zookeeper.apache.org/releases.html',
  IDENTITY: `${KUBERNETES_DOCS_URL}/concepts/workloads/controllers/statefulset/#stable-network-id`,
  JVM: 'https://docs.oracle.com/en/java/javase/25/docs/specs/man/java.html',
  MANIFEST: `${KUBERNETES_DOCS_URL}/concepts/workloads/controllers/statefulset/`,
  MEMBERSHIP: 'https://zookeeper.apache.org/doc/current/zookeeperReconfig.html',
  MEMORY: `${KUBERNETES_DOCS_URL}/concepts/configuration/manage-resources-containers/`,
};

function getBackgroundLink(code: FindingCode): string {
  const [, category = ''] = code.split('-');
  return LINKS_BY_CATEGORY[category] ?? ADMIN_GUIDE_URL;
}

/** Returns the title, cause and fix of a code, for `check --explain CODE`. */
export function explainCode(code: FindingCode): string {
  const { severity, title, cause, fix } = findingCatalog[code];
  const ignoreHint =
    severity === 'error'
      ? 'This error cannot be ignored with ZK_IGNORE_FINDINGS.'
      : `To ignore this ${severity}, set ZK_IGNORE_FINDINGS=${code}.`;
  return [
    wrapParagraph(`${code} (${severity}): ${title}`),
    `Cause:\n${wrapParagraph(cause, '  ')}`,
    `Fix:\n${wrapParagraph(fix, '  ')}`,
    wrapParagraph(severity === 'warning' ? `${ignoreHint} ${describeStrictMode(code)}` : ignoreHint),
    `Background: ${getBackgroundLink(code)}`,
  ].join('\n\n');
}

/** Returns a sentence that says which value of ZK_STRICT turns this warning into an error. */
export function describeStrictMode(code: FindingCode): string {
  if (failsInStrictMode(code, true)) return '`ZK_STRICT=true` turns it into an error.';
  if (failsInStrictMode(code, 'all')) return 'Only `ZK_STRICT=all` turns it into an error.';
  return '`ZK_STRICT` never turns it into an error.';
}

const LINE_WIDTH = 80;

function wrapParagraph(paragraph: string, indent = ''): string {
  return indent + wrapWords(paragraph, LINE_WIDTH - indent.length).join(`\n${indent}`);
}

/** Lists every code with its severity and title, for `check --explain` without an argument. */
export function listAllCodes(): string {
  return formatColumns(
    sortedCodes.map((code) => [code, findingCatalog[code].severity, findingCatalog[code].title]),
  ).join('\n');
}

/** Converts a finding to its form in `--output json`. The fields and their order are a public interface. */
export function toJsonFinding({ code, severity, subject, problem, remedy }: Finding) {
  return { code, severity, subject, problem, remedy, link: getBackgroundLink(code) };
}
