import { statSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import type { VersionAssumption } from '../../config/sources.ts';
import { hasErrors } from '../../findings/finding.ts';
import { checkKubernetesObjects } from '../../manifest/check-manifest.ts';
import { checkComposeFile } from '../../manifest/compose/check-compose.ts';
import type { ComposeFile, Ownership } from '../../manifest/compose/service.ts';
import { extractObjects } from '../../manifest/objects/objects.ts';
import {
  explainPastedText,
  explainUnsupportedDocuments,
  isComposeDocument,
  parseManifest,
} from '../../manifest/objects/parse.ts';
import type { YamlValue } from '../../manifest/objects/yaml-value.ts';
import { applyImageOverrides } from '../../manifest/pods/workload.ts';
import { formatCheckResults, toJsonReport } from '../../manifest/report.ts';
import { isNotFoundError } from '../../platform/errors.ts';
import { readTextWithReason } from '../../platform/fs/read.ts';
import { escapeControlChars } from '../../util/escape.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { printJson, printToStderr, printWrappedLines } from '../output.ts';
import { readFlagFile } from '../read-flag-file.ts';

interface ManifestOptions {
  readonly output: 'text' | 'json';
  readonly versionAssumption: VersionAssumption;
  readonly images: readonly string[];
  readonly failUnchecked: boolean;
}

/**
 * Runs `check --manifest`, which checks Kubernetes manifests and Compose files.
 *
 * Exits with code 78 if it finds an error. With --fail-unchecked, it also exits with code 78 unless every
 * ZooKeeper server was checked completely. Exits with code 64 if the files contain nothing to check.
 */
export async function checkManifest(
  paths: readonly string[],
  { output, versionAssumption, images, failUnchecked }: ManifestOptions,
): Promise<number> {
  const documents: YamlValue[] = [];
  const composeFiles: ComposeFile[] = [];
  for (const path of paths) {
    // Paths in a Compose file are relative to that file.
    const directory = path === '-' ? '.' : dirname(path);
    const read = (relativePath: string) => readTextWithReason(resolve(directory, relativePath));
    // The ownership of bind-mounted directories is checked only on Linux. On other systems, Docker Desktop lets every
    // user of a container write to such a directory.
    const ownershipReader = process.platform === 'linux' && {
      readOwnership: (relativePath: string) => readOwnership(resolve(directory, relativePath)),
    };
    for (const document of await readDocuments(path)) {
      if (isComposeDocument(document))
        composeFiles.push({
          name: basename(path),
          document,
          images,
          shellVariables: process.env,
          read,
          ...ownershipReader,
        });
      else documents.push(document);
    }
  }
  const results = await checkKubernetesObjects(
    extractObjects(documents).map((object) => applyImageOverrides(object, images)),
    versionAssumption,
  );
  const hasKubernetesResults = results.length > 0;
  for (const file of composeFiles) results.push(...(await checkComposeFile(file, versionAssumption)));
  if (results.length === 0)
    throw createManifestError(
      paths.join(' '),
      'has no StatefulSet or service that runs ZooKeeper; pass the file that defines it, or specify its image with --image',
    );
  if (output === 'json') printJson(toJsonReport(results));
  else
    printWrappedLines([
      ...formatCheckResults(results),
      ...(hasKubernetesResults ? [SCHEMA_VALIDATION_HINT] : []),
    ]);
  if (results.some(({ findings }) => hasErrors(findings))) return ExitCode.refused;
  const serverResults = results.filter(({ ours }) => ours);
  const uncheckedTitles = serverResults.filter(({ checked }) => !checked).map(({ title }) => title);
  if (!failUnchecked || (serverResults.length > 0 && uncheckedTitles.length === 0)) return 0;
  printToStderr(
    `--fail-unchecked: ${serverResults.length === 0 ? 'no ZooKeeper server was checked' : `not checked completely: ${escapeControlChars(uncheckedTitles.join(', '))}`}`,
  );
  return ExitCode.refused;
}

function readOwnership(path: string): Ownership | 'missing' | 'unknown' {
  try {
    return statSync(path);
  } catch (error) {
    return isNotFoundError(error) ? 'missing' : 'unknown';
  }
}

const SCHEMA_VALIDATION_HINT =
  'To validate the Kubernetes schema too, run: kubectl apply --dry-run=server -f FILE';

function createManifestError(path: string, problem: string): CliError {
  return new CliError(ExitCode.wrongFlags, `--manifest ${path} ${problem}`);
}

async function readDocuments(path: string): Promise<readonly YamlValue[]> {
  const file = path === '-' ? '/dev/stdin' : path;
  const text = await readFlagFile(`--manifest ${path}`, file, 'a YAML file, or - for standard input');
  const parsed = parseManifest(text);
  if (!parsed.ok && parsed.exceedsLimit)
    throw createManifestError(
      path,
      `is too complex: ${parsed.problem}; pass only the objects that belong to ZooKeeper`,
    );
  const remedy = 'correct it, or render the template first (helm template, kubectl kustomize, oc process)';
  const isSupportedYaml = parsed.ok && explainUnsupportedDocuments(parsed.documents).length === 0;
  const pastedTextProblem = isSupportedYaml ? undefined : explainPastedText(text);
  if (pastedTextProblem !== undefined) throw createManifestError(path, `is not YAML: ${pastedTextProblem}`);
  if (!parsed.ok) throw createManifestError(path, `is not YAML: ${parsed.problem}; ${remedy}`);
  const problems = explainUnsupportedDocuments(parsed.documents);
  if (problems.length > 0)
    throw createManifestError(`${path}:`, `${escapeControlChars(problems.join('; '))}; ${remedy}`);
  return parsed.documents;
}
