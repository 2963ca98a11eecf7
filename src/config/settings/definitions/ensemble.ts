import {
  defineOptionalSetting,
  defineSetting,
  reserveKeyWithoutWriting,
  writeUnchanged,
} from '../setting.ts';
import { consentList } from '../types/consent-list.ts';
import { dnsName, podName } from '../types/hosts.ts';
import { defineJavaIntType, duration, integerInRange } from '../types/numbers.ts';
import { ensembleList } from '../types/server-list.ts';
import { oneOf, singleLineText } from '../types/strings.ts';

export const ensembleSettings = {
  replicas: defineOptionalSetting('ZK_REPLICAS', integerInRange({ min: 1, max: 255 }), {
    whenUnset: 'none (ZK_REPLICAS or ZK_ENSEMBLE is required)',
    description:
      'The number of members. Set it to the number of replicas of the StatefulSet. If it is 1, the server runs standalone, and its hostname does not need to end in an ordinal.',
    goesTo: 'zoo.cfg server.N',
  }),
  ensemble: defineOptionalSetting('ZK_ENSEMBLE', ensembleList, {
    whenUnset: 'the server list is derived from ZK_REPLICAS',
    description:
      'An explicit server list, as an alternative to ZK_REPLICAS. Use the same list on every member.',
    goesTo: 'zoo.cfg server.N',
  }),
  membership: defineSetting('ZK_MEMBERSHIP', oneOf(['static', 'dynamic']), 'static', {
    description:
      'How the server list is managed. With `static`, the list is built from the settings at every startup. With `dynamic`, the ensemble stores the list itself (dynamic reconfiguration). ZK_REPLICAS then defines only the initial members, and new pods join automatically.',
    goesTo: 'zoo.cfg dynamicConfigFile, reconfigEnabled, standaloneEnabled',
  }),
  myid: defineOptionalSetting('ZK_MYID', integerInRange({ min: 0, max: 255 }), {
    whenUnset:
      "derived from this member's entry in ZK_ENSEMBLE or from the pod's ordinal. Otherwise read from the myid file on the volume, if that id is in the server list",
    description: 'The server id. Set it only if it cannot be derived from the pod name.',
    goesTo: 'myid',
  }),
  observerOf: defineOptionalSetting('ZK_OBSERVER_OF', dnsName, {
    whenUnset: 'this member is in the server list',
    description:
      'Runs these pods as observers of an ensemble whose voters are in another StatefulSet. Set it to the name of that StatefulSet, such as zk. If the voters have a different DNS domain, append it, as in zk.zk-headless.default.svc.cluster.local. ZK_REPLICAS or ZK_ENSEMBLE must then describe the voters, not the observers.',
    goesTo: 'zoo.cfg server.N',
  }),
  myidOffset: defineOptionalSetting('ZK_MYID_OFFSET', integerInRange({ min: 0, max: 255 }), {
    whenUnset: '1, or 101 with ZK_OBSERVER_OF',
    description:
      "The number that is added to the pod's ordinal to get the server id. Two StatefulSets in one ensemble need different offsets.",
    goesTo: 'myid, zoo.cfg server.N',
  }),
  ordinalsStart: defineSetting('ZK_ORDINALS_START', integerInRange({ min: 0, max: 254 }), 0, {
    description: "The ordinal of the StatefulSet's first pod (spec.ordinals.start).",
    goesTo: 'zoo.cfg server.N',
  }),
  podName: defineOptionalSetting('POD_NAME', podName, {
    whenUnset: 'the hostname',
    description:
      "The pod's name (metadata.name). It is used instead of the hostname to identify this member. Set it if the pod uses hostNetwork, because the pod then has the hostname of its node.",
    goesTo: 'myid, zoo.cfg server.N',
  }),
  podUid: defineOptionalSetting('POD_UID', singleLineText, {
    whenUnset: 'a restarted container is treated as a new pod',
    description:
      "The pod's UID (metadata.uid). With dynamic membership, zk-entrypoint uses it to tell a restarted container from a new pod. A member that was removed from the ensemble then rejoins only if its pod is recreated.",
    goesTo: 'zk-entrypoint.json',
  }),
  domain: defineOptionalSetting('ZK_DOMAIN', dnsName, {
    whenUnset: 'the domain of this host, from /etc/hosts or DNS',
    description:
      'The DNS domain of the members. It is appended to each member name that does not contain a dot.',
    goesTo: 'zoo.cfg server.N',
  }),
  peerType: defineOptionalSetting('ZK_PEER_TYPE', oneOf(['participant', 'observer']), {
    whenUnset: "this member's role in ZK_ENSEMBLE",
    description:
      "Whether this server votes (participant) or not (observer). It must match this member's role in ZK_ENSEMBLE, because the other members read the role from that list.",
    zooCfg: { peerType: reserveKeyWithoutWriting },
  }),
  clusterName: defineOptionalSetting('ZK_CLUSTER_NAME', singleLineText, {
    whenUnset: "the StatefulSet's name and domain if ZK_REPLICAS is set, otherwise none",
    description:
      'The name of the ensemble. It is recorded on each volume, and a member refuses to start on the volume of another ensemble.',
    goesTo: 'zk-entrypoint.json',
  }),
  dnsTimeoutMs: defineSetting('ZK_DNS_TIMEOUT', duration, 60_000, {
    description:
      "How long startup waits for this member's own DNS name to resolve. In Kubernetes, the name must resolve to the pod's current IP address. Startup continues after the timeout. 0 disables the wait.",
  }),
  consents: defineSetting('ZK_CONSENT', consentList, [], {
    description:
      'Tokens that let a member start although a safety check has failed, at the risk of data loss. Copy the token from the error message of the failed check. Each token is valid once, for one member.',
    goesTo: 'zk-entrypoint.json',
  }),
};

const tickCountType = integerInRange({ min: 1, max: 1_000_000, unit: 'ticks' });
const millisecondsType = defineJavaIntType('milliseconds');

/** The timing settings, which must be the same on all members. */
export const timingSettings = {
  tickTimeMs: defineSetting('ZK_TICK_TIME', millisecondsType, 2_000, {
    description: "The length of a tick, ZooKeeper's basic time unit for heartbeats and timeouts.",
    zooCfg: { tickTime: writeUnchanged },
  }),
  initLimitTicks: defineSetting('ZK_INIT_LIMIT', tickCountType, 10, {
    description:
      'How many ticks a follower may take to connect to the leader and sync with it. If you do not set it, zk-entrypoint raises the default at startup to allow for large data. It adds 1 s for every 2 MiB of snapshot size, up to a total of 200 ticks.',
    zooCfg: { initLimit: writeUnchanged },
  }),
  syncLimitTicks: defineSetting('ZK_SYNC_LIMIT', tickCountType, 5, {
    description:
      "How many ticks the leader and a follower wait for each other's messages. A leader that hangs is detected after this time, and one on a dead node sooner (ZK_DEAD_NODE_DETECTION).",
    zooCfg: { syncLimit: writeUnchanged },
  }),
  minSessionTimeoutMs: defineOptionalSetting('ZK_MIN_SESSION_TIMEOUT', millisecondsType, {
    whenUnset: '2 × ZK_TICK_TIME',
    description: 'The shortest session timeout that a client can negotiate.',
    zooCfg: { minSessionTimeout: writeUnchanged },
  }),
  maxSessionTimeoutMs: defineOptionalSetting('ZK_MAX_SESSION_TIMEOUT', millisecondsType, {
    whenUnset: '20 × ZK_TICK_TIME',
    description: 'The longest session timeout that a client can negotiate.',
    zooCfg: { maxSessionTimeout: writeUnchanged },
  }),
};
