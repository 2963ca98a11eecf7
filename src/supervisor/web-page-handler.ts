import { createHash } from 'node:crypto';
import packageJson from '../../package.json' with { type: 'json' };
import { collectEnsembleStatus, type EnsembleStatus } from '../health/ensemble/ensemble-status.ts';
import type { MemberResponses, MemberTarget } from '../health/ensemble/member-summary.ts';
import {
  findNewestConfiguration,
  type LocalEnsembleConfig,
  listMemberTargets,
} from '../health/ensemble/members.ts';
import { buildStatusView } from '../health/ensemble/status-view.ts';
import { PAGE_STYLE, renderStatusPage } from '../health/ensemble/web-page.ts';
import { discoverMemberPorts } from '../health/io/locate-members.ts';
import { queryMemberStatus, waitForFreshStatus } from '../health/io/query-member.ts';
import { cacheWithTtl } from '../health/request-handler.ts';
import type { HealthResponse } from '../health/routes.ts';
import { monotonicMs } from '../platform/clock.ts';
import { detectPlatform } from '../platform/detect-platform.ts';
import { parseStatus } from '../quorum/status-schema.ts';

/**
 * How long the status page is cached. Even under a flood of page requests, each peer is queried only once in this
 * period, and twice more while the comparison of the data is open.
 */
const CACHE_TTL_MS = 2_000;
/**
 * How long the status page waits for the response of a peer. The value is well below the response timeout of the health
 * endpoint.
 */
const PEER_TIMEOUT_MS = 1_500;
const AUTO_REFRESH_SECONDS = 5;

/** Allows the inline stylesheet of the page, and forbids scripts, forms, frames and external resources. */
const CONTENT_SECURITY_POLICY = [
  "default-src 'none'",
  `style-src 'sha256-${createHash('sha256').update(PAGE_STYLE).digest('base64')}'`,
  'img-src data:',
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
].join('; ');

const SECURITY_HEADERS = {
  'Content-Security-Policy': CONTENT_SECURITY_POLICY,
  'Referrer-Policy': 'no-referrer',
  'X-Content-Type-Options': 'nosniff',
};

/**
 * A placeholder that the status page shows for the local member when invalid settings leave its name and id unknown.
 */
const UNIDENTIFIED_MEMBER: MemberTarget = {
  name: 'this member',
  id: undefined,
  host: '127.0.0.1',
  port: 0,
  votes: true,
  healthPort: 0,
};

/** Responds with the status page. `localStatus` is the body of this member's /status response. */
export type WebPageHandler = (localStatus: string, disablesRefresh: boolean) => Promise<HealthResponse>;

type MemberQuery = (member: MemberTarget) => Promise<MemberResponses>;

/** Creates the handler of the status page. `config` is undefined if the settings do not identify the members. */
export function createWebPageHandler(
  config: LocalEnsembleConfig | undefined,
  queryMember: MemberQuery = (member) => queryMemberStatus(member, config?.settings ?? {}, PEER_TIMEOUT_MS),
  clock = monotonicMs,
): WebPageHandler {
  let latestLocalStatus = '';
  const renderPage = async (disablesRefresh: boolean) => {
    const ensembleStatus = await queryEnsembleForPage(latestLocalStatus, config, queryMember);
    return renderStatusPage({
      view: buildStatusView(ensembleStatus, Date.now(), { platform: detectPlatform() }),
      reportedBy: config?.ensemble.name ?? 'a member with invalid settings',
      nowMs: Date.now(),
      entrypointVersion: packageJson.version,
      refreshSeconds: disablesRefresh ? undefined : AUTO_REFRESH_SECONDS,
    });
  };
  const getCachedPage = cacheWithTtl(renderPage, CACHE_TTL_MS, clock);
  return async (localStatus, disablesRefresh) => {
    latestLocalStatus = localStatus;
    const body = await getCachedPage(disablesRefresh);
    return { status: 200, contentType: 'text/html; charset=utf-8', body, headers: SECURITY_HEADERS };
  };
}

async function queryEnsembleForPage(
  localStatus: string,
  config: LocalEnsembleConfig | undefined,
  queryMember: MemberQuery,
): Promise<EnsembleStatus> {
  const localReport = parseStatus(localStatus);
  const localResponses: MemberResponses = {
    address: undefined,
    report: localReport,
  };
  if (config === undefined)
    return collectEnsembleStatus({ members: [UNIDENTIFIED_MEMBER] }, async () => localResponses);
  // The list of members to query is never taken from the response of a peer. Only the local configuration is trusted,
  // because otherwise a peer could make this member send requests to arbitrary hosts.
  const committed = localReport?.member?.committed ?? undefined;
  const { myid } = config.ensemble;
  const memberList = listMemberTargets(config, findNewestConfiguration(committed ? [committed] : []));
  const members = await discoverMemberPorts(memberList.members, config, PEER_TIMEOUT_MS);
  // The local status serves for the first query only. A difference in the data must be confirmed with a newer one.
  const unusedResponses = [localResponses];
  return collectEnsembleStatus(
    { ...memberList, members, platform: detectPlatform() },
    async (member) => (member.id === myid ? unusedResponses.pop() : undefined) ?? queryMember(member),
    waitForFreshStatus,
  );
}
