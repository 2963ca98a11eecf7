/** The members for a restore that the user lists with --members. No other container or host is ever entered. */
import { findMembership, formatServerKey, getMemberPodName } from '../../backup/restore-plan.ts';
import { decodeReport, type MemberReport } from '../../backup/restore-protocol.ts';
import type { Member } from '../../config/ensemble/member.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import type { ExecSession } from '../session.ts';
import { assertMembersSeeEachOther, EXITING_MEMBERS_ADVICE } from './member-views.ts';
import { type CollectReports, combineAnswers, readReported, requestReports } from './reports.ts';
import type { RestoreTarget } from './transaction.ts';

interface MemberList {
  /** The names that the --exec command knows, which need not be those in the server list. */
  readonly names: readonly string[];
  /** Members that are down, by either name. The steps get them through `Reports.flags`, by the name that they know. */
  readonly without: readonly string[];
}

const refuse = (...lines: string[]) => new CliError(ExitCode.noAnswer, lines.join('\n'));

export function createListedTarget(
  session: ExecSession,
  list: MemberList,
  formatRestore: RestoreTarget['formatRestore'],
): RestoreTarget {
  const included = list.names.filter((name) => !list.without.includes(name));
  const collectReports: CollectReports = async (flags, args = []) => {
    const answers = await requestReports(session, included, flags, args);
    const combined = combineAnswers(
      answers,
      `Check --members and --exec, and outside containers also --env-file. ${EXITING_MEMBERS_ADVICE}`,
    );
    const silent = included.filter((name) => !combined.pods.includes(name));
    if (silent.length > 0)
      throw refuse(
        'these members cannot be reached:',
        ...combined.failures,
        `Check the names in --members. Start a member that is down, or add --without ${silent.join(',')}. ${EXITING_MEMBERS_ADVICE}`,
      );
    const reports = readReported(answers, 'report').map(decodeReport);
    assertDistinct(reports);
    await assertMembersSeeEachOther(session, reports);
    const excluded = findExcluded(reports, list).map((name) => `--without=${name}`);
    return { ...combined, flags: [...combined.flags, ...excluded] };
  };
  return {
    formatRestore,
    async locate() {
      if (included.length === 0) throw new CliError(ExitCode.wrongFlags, '--without excludes every member');
      session.log(`Contacting ${included.join(', ')}`);
      return collectReports;
    },
  };
}

function assertDistinct(reports: readonly MemberReport[]): void {
  for (const { pod, id, fingerprint } of reports) {
    const twin = reports.find((other) => other.id === id && other.pod !== pod);
    if (twin === undefined) continue;
    throw refuse(
      twin.fingerprint === fingerprint
        ? `${pod} and ${twin.pod} are the same member (server ${id}); list each member once`
        : `${pod} and ${twin.pod} do not belong to one ensemble, because both have the server id ${id}`,
    );
  }
}

/**
 * Returns the members that have not reported, by names that the steps know.
 * @throws CliError unless --without accounts for all of them
 */
function findExcluded(reports: readonly MemberReport[], { names, without }: MemberList): string[] {
  const missing = findMembership(reports).members.filter(
    ({ id }) => !reports.some((report) => report.id === id),
  );
  // Members can share a host or the first part of its name, and a container can be named like another member.
  const namesInUse = reports.flatMap(({ pod, id, members }) => [
    pod,
    ...members.filter((member) => member.id === id).map(getMemberPodName),
  ]);
  const getName = (member: Member) =>
    namesInUse.includes(getMemberPodName(member)) ? formatServerKey(member) : getMemberPodName(member);
  const hasName = (member: Member, name: string) => name === getName(member) || name === member.host;

  const aliases = without.filter((name) => !missing.some((member) => hasName(member, name)));
  const unknown = aliases.find((name) => !names.includes(name));
  if (unknown !== undefined)
    throw refuse(`--without names ${unknown}, which is neither in --members nor a member that is missing`);
  // A container that is down cannot say which member it is, so each one stands for any one of them.
  const unnamed = missing.filter((member) => !without.some((name) => hasName(member, name))).map(getName);
  if (unnamed.length > aliases.length)
    throw refuse(
      `the ensemble also has ${unnamed.join(', ')}; list every voter and observer in --members, and those that are down in --without too`,
    );
  return missing.map(getName);
}
