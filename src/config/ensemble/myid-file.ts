import { createFinding, type Finding } from '../../findings/finding.ts';
import { truncateForMessage } from '../../util/escape.ts';
import { parsePodOrdinal } from './member.ts';

export type MyidFileContent =
  | { readonly kind: 'absent' }
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'unreadable'; readonly problem: string };

/**
 * Returns the id in the text of a myid file, or undefined if ZooKeeper would reject the text or its meaning is unclear.
 * ZooKeeper passes the first line to Long.parseLong, and ignores the rest (QuorumPeerConfig.setupMyId). Some startup
 * scripts append the id at every start, so later lines matter only if they have another number.
 */
export function parseMyid(text: string): number | undefined {
  const [firstLine = '', ...otherLines] = text.split(/\r\n|\n|\r/);
  if (!/^\+?\d+$/.test(firstLine)) return undefined;
  const id = Number(firstLine);
  const hasOtherId = otherLines.some((line) => /^\s*[-+]?\d+\s*$/.test(line) && Number(line) !== id);
  return hasOtherId ? undefined : id;
}

/**
 * Reports a myid file that is unreadable or contains another server's id. The `name` option is the name of this pod.
 */
export function checkMyidFile(
  file: MyidFileContent,
  { myid, path, name = '' }: { readonly myid: number; readonly path: string; readonly name?: string },
): Finding[] {
  if (file.kind === 'absent') return [];
  if (file.kind === 'unreadable') return [createInvalidMyidFinding(path, `the file ${file.problem}`)];
  const storedId = parseMyid(file.text);
  if (storedId === undefined) {
    const contentDescription =
      file.text.trim() === '' ? 'is empty' : `contains "${truncateForMessage(file.text)}"`;
    return [
      createInvalidMyidFinding(
        path,
        `the file ${contentDescription}, but it should have one line with the id ${myid}`,
      ),
    ];
  }
  if (storedId === myid) return [];
  // Some Helm charts use the pod ordinal itself as the server id, so their ids start at 0. The volume may come from
  // such a chart.
  const isStoredIdPodOrdinal = parsePodOrdinal(name)?.ordinal === storedId;
  const attachVolumeRemedy = `attach the volume that belongs to member ${myid} instead of editing the file`;
  return [
    createFinding('ZK-VOLUME-001', {
      subject: path,
      problem: `the file contains the id ${storedId}, but this is server ${myid}, so the volume probably belongs to another pod`,
      remedy: isStoredIdPodOrdinal
        ? `${attachVolumeRemedy}, or set ZK_MYID_OFFSET=0 if the id on every volume equals the ordinal of its pod`
        : attachVolumeRemedy,
    }),
  ];
}

function createInvalidMyidFinding(path: string, problem: string): Finding {
  return createFinding('ZK-VOLUME-001', {
    subject: path,
    problem,
    remedy: 'check that the volume belongs to this member, and if so delete the file so that it is recreated',
  });
}
