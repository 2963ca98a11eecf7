import { createFinding, type Finding } from '../../findings/finding.ts';
import { truncateForMessage } from '../../util/escape.ts';
import { parsePodOrdinal } from './member.ts';

export type MyidFileContent =
  | { readonly kind: 'absent' }
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'unreadable'; readonly problem: string };

/**
 * Reports a myid file that is unreadable or contains another server's id. The `name` option is the name of this pod.
 */
export function checkMyidFile(
  file: MyidFileContent,
  { myid, path, name = '' }: { readonly myid: number; readonly path: string; readonly name?: string },
): Finding[] {
  if (file.kind === 'absent') return [];
  if (file.kind === 'unreadable') return [createInvalidMyidFinding(path, `the file ${file.problem}`)];
  const [, digits] = /^(\d+)\r?\n?$/.exec(file.text) ?? [];
  if (digits === undefined) {
    const contentDescription =
      file.text.trim() === '' ? 'is empty' : `contains "${truncateForMessage(file.text)}"`;
    return [
      createInvalidMyidFinding(
        path,
        `the file ${contentDescription}, but it should have one line with the id ${myid}`,
      ),
    ];
  }
  const storedId = Number.parseInt(digits, 10);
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
