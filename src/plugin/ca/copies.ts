/** `kubectl zk ca save` and `restore`. Neither overwrites the only copy of a key. */
import type { ChangeFlags } from '../../operations/announce.ts';
import { getName, type StatefulSet } from '../../operations/cluster/resources.ts';
import { SIDES } from '../../operations/upgrade-status/ca-steps.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import {
  type CaSession,
  createSecret,
  findVoters,
  identifyKey,
  isComplete,
  isSignedBy,
  listActiveCas,
  listIssuedBy,
  readSecrets,
  selectVoters,
  type TlsFiles,
  waitForIssuance,
} from './authority.ts';

const CA_NAME = /^(?<ensemble>.+)-(?<authority>(?:clients|quorum)-ca)(?:-(?<generation>\d+))?(?:-cross)?$/;

/** Saves each CA that it can, and throws unless the directory then has them all. */
export async function saveCas(
  session: CaSession,
  directory: string,
  names: readonly string[],
  { dryRun }: ChangeFlags,
): Promise<void> {
  const secrets = await readSecrets(session, names);
  const copies = session.tools.readCopies(directory);
  const problems = names.flatMap((name) => {
    const [files, copy] = [secrets.get(name), copies.get(name)];
    if (!isComplete(files)) return `${name} was not saved, because its Secret has no certificate and key`;
    if (copy === undefined) {
      if (!dryRun) session.tools.writeCopy(directory, name, files);
      session.print(`${dryRun ? 'would save' : 'saved'} ${name} in ${directory}`);
    } else if (!isComplete(copy))
      return `${name} was not saved, because ${directory} has a damaged copy: move that away, or use another directory`;
    else if (identifyKey(copy) !== identifyKey(files))
      return `${name} has another key than its copy in ${directory}, which was kept. If cert-manager has created the CA anew, restore the copy. Otherwise use another directory.`;
    else session.print(`${name} is already saved in ${directory}`);
    return [];
  });
  if (problems.length > 0) throw new CliError(ExitCode.noAnswer, problems.join('\n'));
}

export async function save(
  session: CaSession,
  directory: string,
  name: string | undefined,
  flags: ChangeFlags,
) {
  await saveCas(session, directory, listActiveCas(await findVoters(session, name)), flags);
  return 0;
}

/** Keeps a key that is about to be lost, under a name that a restore ignores. Returns the path, or undefined without a key. */
export function keepSpareCopy(
  { tools }: CaSession,
  directory: string,
  ca: string,
  files: TlsFiles | undefined,
  isDryRun = false,
): string | undefined {
  const key = identifyKey(files);
  if (files === undefined || key === undefined) return undefined;
  const name = `${ca}.replaced-${key.slice(-16)}`;
  if (!isDryRun && !tools.readCopies(directory).has(name)) tools.writeCopy(directory, name, files);
  return `${directory}/${name}`;
}

/** Returns the copies of an ensemble, or of all. A damaged one refuses the whole restore. */
function selectCopies(
  { tools }: CaSession,
  directory: string,
  name: string | undefined,
): Map<string, TlsFiles> {
  const copies = [...tools.readCopies(directory)].filter(([ca]) => {
    const ensemble = CA_NAME.exec(ca)?.groups?.['ensemble'];
    return ensemble !== undefined && ensemble === (name ?? ensemble);
  });
  if (copies.length === 0)
    throw new CliError(ExitCode.wrongFlags, `${directory} has no saved CA${name ? ` of ${name}` : ''}`);
  const [damaged] = copies.find(([, files]) => !isComplete(files)) ?? [];
  if (damaged === undefined) return new Map(copies);
  throw new CliError(
    ExitCode.refused,
    `the copy of ${damaged} has no certificate with its key, so nothing was changed`,
  );
}

function findNewestGeneration(names: readonly string[], authority: string): number {
  const parts = names
    .filter((name) => !name.endsWith('-cross'))
    .map((name) => CA_NAME.exec(name)?.groups ?? {});
  const own = parts.filter((part) => part['authority'] === authority);
  return Math.max(0, ...own.map((part) => Number(part['generation'] ?? 1)));
}

/** A CA that has a successor may have leaked, so it must not sign certificates again. */
function refuseReplacedCas(set: StatefulSet, saved: readonly string[], directory: string): void {
  const own = saved.filter((ca) => CA_NAME.exec(ca)?.groups?.['ensemble'] === getName(set));
  for (const { authority, key } of SIDES) {
    const [used, newest] = [
      findNewestGeneration(listActiveCas(set), authority),
      findNewestGeneration(own, authority),
    ];
    if (used > 0 && newest > used)
      throw new CliError(
        ExitCode.refused,
        `${getName(set)} uses generation ${used} of the ${authority}, which generation ${newest} in ${directory} has replaced, so nothing was changed. Reinstall with tls.certManager.${key}.generation=${newest}. If you have abandoned that generation, move its copy away.`,
      );
  }
}

/** Names the values with which a new installation uses the newest CAs, and not ones that they have replaced. */
function describeGenerations(names: readonly string[]): string[] {
  return SIDES.flatMap(({ authority, key }) => {
    const newest = findNewestGeneration(names, authority);
    return newest > 1
      ? `To use the newest CA, install with tls.certManager.${key}.generation=${newest}.`
      : [];
  });
}

export async function restore(
  session: CaSession,
  directory: string,
  name: string | undefined,
  { dryRun, timeout }: ChangeFlags & { readonly timeout: number },
): Promise<number> {
  const { cluster, tools, print } = session;
  const copies = selectCopies(session, directory, name);
  const existing = await readSecrets(session, [...copies.keys()]);
  const changed = [...copies].filter(([ca, files]) => identifyKey(existing.get(ca)) !== identifyKey(files));
  // In a new namespace there is nothing to reissue, and cert-manager may not be installed yet.
  const { statefulsets } = await cluster.get(['statefulsets']);
  for (const set of statefulsets) refuseReplacedCas(set, [...copies.keys()], directory);
  const used = selectVoters(statefulsets, name).flatMap((set) => listActiveCas(set));
  const active = used.filter((ca) => copies.has(ca));
  const { certificates } = active.length > 0 ? await cluster.get(['certificates']) : { certificates: [] };
  const listSecrets = (ca: string) => listIssuedBy(certificates, ca).map(({ spec }) => spec.secretName);
  const findForeign = async (ca: string) =>
    [...(await readSecrets(session, listSecrets(ca)))]
      .filter(([, files]) => !isSignedBy(files, copies.get(ca)))
      .map(([secret]) => secret);

  for (const [ca, files] of changed) await tools.apply(createSecret(ca, files), { isDryRun: true });
  if (active.length > 0) await cluster.delete('secrets', active, { isDryRun: true });
  for (const [ca, files] of changed) {
    const path = keepSpareCopy(session, directory, ca, existing.get(ca), dryRun);
    if (path !== undefined)
      print(`${ca} has another key, which ${dryRun ? 'would be' : 'is'} kept in ${path}`);
    if (!dryRun) await tools.apply(createSecret(ca, files));
    print(`${dryRun ? 'would restore' : 'restored'} ${ca}`);
  }
  for (const ca of new Set(active)) {
    const foreign = await findForeign(ca);
    if (foreign.length > 0)
      print(`${dryRun ? 'would reissue' : 'reissuing'} ${foreign.join(', ')}, which ${ca} has not signed`);
    if (dryRun) continue;
    if (foreign.length > 0) await cluster.delete('secrets', foreign);
    await waitForIssuance(session, timeout, ca, listSecrets(ca));
  }
  print(dryRun ? 'Dry run: nothing was changed.' : `The namespace ${cluster.namespace} has the saved CAs.`);
  for (const ca of used.filter((each) => !copies.has(each)))
    print(`${directory} has no copy of ${ca}, which is in use, so that CA was not restored.`);
  if (active.length > 0) return 0;
  for (const line of describeGenerations([...copies.keys()])) print(line);
  if (changed.some(([ca]) => existing.has(ca)))
    print('After you install the chart, repeat this command to reissue the certificates.');
  return 0;
}
