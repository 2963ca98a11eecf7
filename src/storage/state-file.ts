import type { EnsembleName } from '../config/ensemble/ensemble-name.ts';
import type { Member } from '../config/ensemble/member.ts';
import { createSecurityStepValidator, type SecuritySteps } from '../config/security-rollout.ts';
import type { Role } from '../config/settings/types/server-list.ts';
import type { ProblemAndRemedy } from '../findings/finding.ts';
import {
  arrayValidator,
  findInvalidField,
  isObject,
  isString,
  objectValidator,
  optional,
  orNull,
  parseJson,
} from '../util/json.ts';
import type { OomKillBaseline } from '../util/resources.ts';
import type { VolumeDataState } from './data-files.ts';

/** The name of the state file in the data directory. */
export const STATE_FILE_NAME = 'zk-entrypoint.json';

/** The voters and the epoch at the time of a member's last startup. */
export interface StartupVoters {
  readonly voters: readonly number[];
  /** The epoch on the volume before the server was started. */
  readonly epoch: number;
  /** The host of each voter, by id. Absent in state files of earlier versions. */
  readonly hosts?: Readonly<Record<string, string>>;
}

/**
 * The content of the state file (zk-entrypoint.json). The key names are stored on the volume and must not
 * change. Times are ISO 8601.
 */
export interface StateFileData extends SecuritySteps {
  readonly format: 1;
  readonly ensemble: EnsembleName;
  readonly id: number;
  readonly role: Role;
  /**
   * The server ids of the ensemble's voters when this member last served clients. Empty until it has served.
   */
  readonly members: readonly number[];
  /**
   * The voters and the epoch at this member's last startup. Absent in state files from earlier versions of
   * zk-entrypoint.
   */
  readonly begun?: StartupVoters;
  /**
   * The lists of voter ids that this member has announced to its peers since ZooKeeper was last started. They
   * are saved because the peers may have relied on them when deciding to start.
   */
  readonly promised?: readonly (readonly number[])[];
  /** The time of the first startup with this data. */
  readonly firstStart: string;
  /**
   * The time of the last clean shutdown. ZK_CONSENT tokens are derived from the content of the state file, so
   * each clean shutdown also invalidates the earlier tokens.
   */
  readonly lastCleanStop: string | null;
  /**
   * The error with which ZooKeeper last failed to load this data. Removed once the server has served again.
   */
  readonly refused?: SavedLoadError | undefined;
  /**
   * The node's OOM kill count when the server started. The supervisor removes this field when it sees the
   * server exit. If the next startup still finds the field, the whole container was killed, and the count
   * shows whether an OOM kill was the likely cause.
   */
  readonly running?: OomKillBaseline | undefined;
  /**
   * True until the server has logged its first transaction. ZooKeeper 3.4 writes no data file before then, so
   * an empty data directory does not mean that data was lost.
   */
  readonly isUnwritten?: boolean | undefined;
  /**
   * The uid of the pod in which this member last ran as part of the ensemble's committed dynamic
   * configuration, if any.
   */
  readonly memberIn?: string | undefined;
  /**
   * The epoch in which the data of the last restore started. A member with data from an earlier epoch must
   * not rejoin.
   */
  readonly restored?: number | undefined;
  /**
   * The id of the archive that was last restored. Absent after a manual restore, in which only one member
   * gets the archive.
   */
  readonly restoreId?: string | undefined;
  /** The ZooKeeper version of the last startup. */
  readonly zookeeper: string;
  readonly dataLogDir: string;
  /**
   * The ZK_CONSENT tokens with which operators have overridden startup errors. Recording a token here makes
   * it invalid, because tokens are derived from the content of the state file.
   */
  readonly consents: readonly { readonly kind: string; readonly token: string; readonly at: string }[];
}

/**
 * The error with which ZooKeeper failed to load its data. It is saved so that the next startup and the
 * `check` command can report it.
 */
export interface SavedLoadError extends ProblemAndRemedy {
  readonly code: string;
  readonly subject: string;
  /**
   * A fingerprint of the data files and of the server that failed to load them. The saved error applies only
   * while the fingerprint is unchanged.
   */
  readonly state: string;
}

export type StateFileReadResult =
  | { readonly kind: 'absent' }
  | { readonly kind: 'valid'; readonly stateData: StateFileData }
  | { readonly kind: 'unreadable'; readonly problem: string; readonly remedy?: string };

/**
 * Parses the state file. If any field is invalid, the whole file is reported as unreadable, because guessing
 * a value could lead to data loss.
 */
export function parseStateFile(text: string): StateFileReadResult {
  const json = parseJson(text);
  if (!isObject(json))
    return createUnreadableResult(
      text.trim() === '' ? 'the state file is empty' : 'the state file is not a JSON object',
    );
  const { format } = json;
  if (typeof format === 'number' && format > 1)
    return {
      kind: 'unreadable',
      problem: `the state file has format ${format}, but this version of zk-entrypoint reads only format 1`,
      remedy: 'use the image that last ran on this volume, or a later one',
    };
  if (format !== 1) return createUnreadableResult('the state file has no valid "format"');
  const invalidField = findInvalidField(json, FIELD_VALIDATORS);
  if (invalidField !== undefined)
    return createUnreadableResult(`the state file has no valid "${invalidField}"`);
  // The cast is safe, because every field was validated above.
  return { kind: 'valid', stateData: json as unknown as StateFileData };
}

function createUnreadableResult(problem: string): StateFileReadResult {
  return { kind: 'unreadable', problem };
}

export function formatStateFile(stateData: StateFileData): string {
  return `${JSON.stringify(stateData, null, 2)}\n`;
}

export function isValidServerId(value: unknown): value is number {
  return Number.isInteger(value) && (value as number) >= 0 && (value as number) <= 255;
}

const FIELD_VALIDATORS: Required<
  Record<Exclude<keyof StateFileData, 'format'>, (value: unknown) => boolean>
> = {
  ensemble: objectValidator<EnsembleName>({ name: orNull(isString), domain: orNull(isString) }),
  id: isValidServerId,
  role: (value) => value === 'participant' || value === 'observer',
  members: arrayValidator(isValidServerId),
  begun: optional(
    objectValidator<StartupVoters>({
      voters: arrayValidator(isValidServerId),
      epoch: Number.isSafeInteger,
      hosts: optional((value) => isObject(value) && Object.values(value).every(isString)),
    }),
  ),
  promised: optional(arrayValidator(arrayValidator(isValidServerId))),
  firstStart: isString,
  lastCleanStop: orNull(isString),
  refused: optional(
    objectValidator<SavedLoadError>({
      code: isString,
      subject: isString,
      problem: isString,
      remedy: isString,
      state: isString,
    }),
  ),
  running: optional(
    objectValidator<OomKillBaseline>({
      boot: isString,
      oomKills: Number.isSafeInteger,
      limitBytes: optional(Number.isSafeInteger),
    }),
  ),
  isUnwritten: optional((value) => typeof value === 'boolean'),
  memberIn: optional(isString),
  restored: optional(Number.isSafeInteger),
  restoreId: optional(isString),
  zookeeper: isString,
  dataLogDir: isString,
  quorumTls: optional(createSecurityStepValidator('quorumTls')),
  quorumLogin: optional(createSecurityStepValidator('quorumLogin')),
  consents: arrayValidator(isObject),
};

/** Whether a volume has data, and the epoch of that data. */
export interface VolumeHistory {
  readonly data: VolumeDataState;
  /**
   * The epoch of the last quorum that the member belonged to, or 0 if it has never been in a quorum. Each
   * leader election increases the epoch.
   */
  readonly epoch: number;
}

/**
 * Returns the ids of the voters that hold the ensemble's data, according to this member's volume.
 * - Normally, these are the voters that the state file recorded while the member served clients.
 * - If the member joined a quorum but stopped before recording it, these are the voters at its last startup.
 *   The current settings could be wrong: a voter that was added since then cannot have the data, and a
 *   removed one may.
 * - If the volume has data but no state file, all currently configured voters are returned, to be safe.
 */
export function findLastServedVoters(
  stateData: StateFileData | undefined,
  { data, epoch }: VolumeHistory,
  configuredVoters: readonly number[],
): readonly number[] {
  const lastStartup = stateData?.begun;
  if (lastStartup !== undefined && epoch > lastStartup.epoch) return lastStartup.voters;
  if (stateData !== undefined && stateData.members.length > 0) return stateData.members;
  return data === 'served' ? (lastStartup?.voters ?? configuredVoters) : [];
}

/**
 * Returns the former voters that are no longer in the server list but may still be running. Earlier versions
 * of zk-entrypoint saved only the voters' ids. For such a state file, the host names are inferred from the
 * StatefulSet naming pattern.
 */
export function findRemovedVoters(
  stateData: Pick<StateFileData, 'begun' | 'members'> | undefined,
  { self, members }: { readonly self: Member; readonly members: readonly Member[] },
): Member[] {
  const { begun: lastStartup, members: servedVoters = [] } = stateData ?? {};
  const removedIds = (lastStartup?.voters ?? servedVoters).filter(
    (id) => !members.some((member) => member.id === id),
  );
  return removedIds.flatMap((id): Member[] => {
    const host = lastStartup?.hosts?.[id] ?? inferHost(id, members);
    return host === undefined ? [] : [{ ...self, id, host, role: 'participant' }];
  });
}

/**
 * Infers the host name of a server id from the host names of the other members. This works only if those
 * names follow the StatefulSet pattern (zk-0, zk-1 and so on), with an ordinal that increases with the id.
 */
function inferHost(id: number, members: readonly Member[]): string | undefined {
  const [firstMember] = members;
  const [, namePrefix, ordinal, domainSuffix] = /^(.*-)(\d+)((?:\..*)?)$/.exec(firstMember?.host ?? '') ?? [];
  if (firstMember === undefined || ordinal === undefined) return undefined;
  const buildHostName = (memberId: number) =>
    `${namePrefix}${Number(ordinal) + memberId - firstMember.id}${domainSuffix}`;
  return members.every((member) => member.host === buildHostName(member.id)) ? buildHostName(id) : undefined;
}
