import { createFinding, type Finding } from '../../findings/finding.ts';
import { formatShortList } from '../../util/escape.ts';
import type { FileText, Variables } from '../../util/input.ts';
import type { Settings } from '../settings/table.ts';
import { parseJavaProperties } from '../settings/types/extra-config.ts';
import { isIPv6 } from '../settings/types/hosts.ts';
import {
  hasReplicasOrEnsemble,
  listConfigPaths,
  listExplicitConfigPaths,
  listOverwrittenConfigs,
} from './detect.ts';
import { parseZooCfg } from './mounted-zoo-cfg.ts';

/** A description of several members, in a variable or file that zk-entrypoint may or may not use. */
interface ServerListSighting {
  /** The file, the variable, or the numbered variables that have one member each. */
  readonly sources: readonly string[];
  /** Undefined if the list is in a file that cannot be read. */
  readonly memberCount: number | undefined;
}

interface SearchInput {
  readonly variables: Variables;
  readText(path: string): FileText;
}

// These patterns match a variable name in upper case, with underscores as separators.
const SERVER_LIST_NAME_PATTERN = /^(ZK|ZOO|ZOOKEEPER)_(SERVERS|ENSEMBLE)$/;
const ZOO_CFG_TEXT_NAME_PATTERN = /^(ZOO_CFG_EXTRA|ZK_EXTRA_CONFIG)$/;
/** The member count of a file with NUL bytes, such as UTF-16, which may list any number. */
const NOT_TEXT = Number.POSITIVE_INFINITY;
const MEMBER_COUNT_NAME_PATTERN = /^((ZK|ZOO|ZOOKEEPER)_REPLICAS?|SERVER_COUNT)$/;

/**
 * Finds everything in the container that describes more than one member. The search does not depend on which image was
 * detected, on precedence or on correct spelling, because it must notice when one of those hides a server list.
 */
function findServerLists(input: SearchInput): ServerListSighting[] {
  const sightings = [...findListsInVariables(input), ...findListsInFiles(input)];
  // With ZK_REPLICAS or ZK_ENSEMBLE, a missing file is most likely left over from before a migration.
  return sightings.filter(({ memberCount }) =>
    memberCount === undefined ? !hasReplicasOrEnsemble(input.variables) : memberCount > 1,
  );
}

/**
 * Reports an error if the server would be the only member although the container describes an ensemble. Each container
 * with these settings would accept writes on its own.
 */
export function checkUnusedServerLists(
  { ensemble, replicas, observerOf }: Settings,
  input: SearchInput,
): Finding[] {
  if ((ensemble?.length ?? replicas) !== 1 || observerOf !== undefined) return [];
  const reason = hasReplicasOrEnsemble(input.variables)
    ? `${ensemble === undefined ? 'ZK_REPLICAS' : 'ZK_ENSEMBLE'} has only 1`
    : 'is not read as the server list';
  return findServerLists(input).map(({ sources, memberCount }) =>
    createFinding('ZK-DIALECT-013', {
      subject: sources[0] ?? '',
      problem: `${memberCount === undefined || memberCount === NOT_TEXT ? 'it names a file that may list an ensemble, but cannot be read as UTF-8 text' : `it describes an ensemble of ${memberCount} members, but ${reason}`}, so this server would run on its own with separate data`,
      remedy: `to run an ensemble, list its members in ZK_ENSEMBLE${replicas === undefined ? '' : ' instead of setting ZK_REPLICAS'}, or to run a single server, remove ${sources[0]?.startsWith('/') ? 'the server list from the file' : formatShortList(sources)}`,
    }),
  );
}

/** Counts the members in the value of a variable such as ZOO_SERVERS, in the format of any image. */
export function countListedMembers(list: string): number {
  const items = splitItems(list);
  const hosts = items.filter((item) => /^(?!\d+$)\w[\w.-]*$/.test(item));
  return items.filter(isMemberEntry).length + hosts.length;
}

function findListsInVariables(input: SearchInput): ServerListSighting[] {
  const isForZkEntrypoint = hasReplicasOrEnsemble(input.variables);
  const sightings = new Map<string, ServerListSighting>();
  for (const [name, value = ''] of Object.entries(input.variables)) {
    const normalizedName = (name.toUpperCase().match(/[A-Z\d]+/g) ?? []).join('_');
    // A deployment that was written for zk-entrypoint may share its environment with other programs.
    if (value.trim() === '' || (isForZkEntrypoint && !/^Z(K|OO)/.test(normalizedName))) continue;
    const memberCount = countMembersInVariable(normalizedName, value.trim(), input);
    if (memberCount === 0) continue;
    // Variables such as ZOO_SERVER_1 and ZOO_SERVER_2 form one list.
    const isNumbered = /SERVER_?\d+$/.test(normalizedName) || /^server\.\d/i.test(value);
    const key = isNumbered ? name.replace(/\d+$/, '') : name;
    const { sources = [], memberCount: earlierCount = 0 } = sightings.get(key) ?? {};
    sightings.set(key, {
      sources: [...sources, name],
      memberCount: memberCount && memberCount + earlierCount,
    });
  }
  return [...sightings.values()];
}

function countMembersInVariable(name: string, value: string, input: SearchInput): number | undefined {
  const baseName = name.replace(/_FILE$/, '');
  const patterns = [SERVER_LIST_NAME_PATTERN, ZOO_CFG_TEXT_NAME_PATTERN, MEMBER_COUNT_NAME_PATTERN];
  if (baseName !== name && patterns.some((pattern) => pattern.test(baseName))) {
    const file = input.readText(value);
    if (file.ok)
      return file.text.includes('\0') ? NOT_TEXT : countMembersInVariable(baseName, file.text, input);
    return SERVER_LIST_NAME_PATTERN.test(baseName) ? undefined : 0;
  }
  if (SERVER_LIST_NAME_PATTERN.test(name)) return countListedMembers(value);
  // A mere number does not outweigh ZK_REPLICAS or ZK_ENSEMBLE.
  if (MEMBER_COUNT_NAME_PATTERN.test(name) && !hasReplicasOrEnsemble(input.variables))
    return Number(value) || 0;
  if (name.endsWith('DYNAMICCONFIGFILE')) return countMembersInFile(value, input);
  const items = splitItems(value);
  const [dynamicConfigPath] = items.flatMap((item) => /^dynamicConfigFile=(.+)/i.exec(item)?.[1] ?? []);
  return items.filter(isMemberEntry).length + countMembersInFile(dynamicConfigPath, input);
}

function findListsInFiles(input: SearchInput): ServerListSighting[] {
  const { variables, readText } = input;
  // A user who names a file has chosen it over the others. With ZK_REPLICAS or ZK_ENSEMBLE, a file that is overwritten
  // at startup may be the output of an earlier startup.
  const chosenPath = listExplicitConfigPaths(variables).find((path) => readText(path).ok);
  const overwrittenPaths = hasReplicasOrEnsemble(variables) ? [] : listOverwrittenConfigs(variables);
  const paths =
    chosenPath === undefined ? [...listConfigPaths(variables), ...overwrittenPaths] : [chosenPath];
  return [...new Set(paths)].flatMap((path) => {
    const file = readText(path);
    if (!file.ok || parseZooCfg(file) === undefined) return [];
    const entries = parseJavaProperties(file.text);
    const [, dynamicConfigPath] = entries.findLast(([key]) => /^dynamicConfigFile$/i.test(key)) ?? [];
    const memberCount = Math.max(
      countMembersInFile(path, input),
      countMembersInFile(dynamicConfigPath, input),
    );
    return [{ sources: [path], memberCount }];
  });
}

function countMembersInFile(path: string | undefined, { readText }: SearchInput): number {
  const file = path === undefined ? undefined : readText(path);
  if (file?.ok && file.text.includes('\0')) return NOT_TEXT;
  const keys = file?.ok ? parseJavaProperties(file.text).map(([key]) => key) : [];
  return new Set(keys.filter((key) => /^server\.\d+$/i.test(key))).size;
}

/** Splits a list at every separator that an image uses, and leaves out comment lines. */
function splitItems(text: string): string[] {
  return text.replaceAll(/^[ \t]*#.*/gm, '').split(/[\s,;"']+/);
}

/** Matches `server.N=…` and `host:2888:3888`, but not a client address such as `host:2181`. */
function isMemberEntry(item: string): boolean {
  if (/^server\.\d+=/i.test(item)) return true;
  // An IPv6 address such as 2001:4860:4860::8888 can look like two ports. So can Bitnami's `db:2888:3888::1`, but an
  // address in use starts with a group of four digits.
  const parts = item.split(/[^\w.:-]+/).filter((part) => !(/^\w{4}:/.test(part) && isIPv6(part)));
  return parts.some((part) => /:\d{4,5}:\d{4,5}(:|$)/.test(part));
}
