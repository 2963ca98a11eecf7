import type { CodeDefinitions } from './definition.ts';

/** Codes about server ids, the server list, dynamic membership and the other members. */
export const ensembleCodes = {
  'ZK-ENSEMBLE-001': {
    severity: 'warning',
    strict: 'always',
    title: 'The number of voters is even, or greater than seven',
    cause:
      'An even number of voters adds no fault tolerance. For example, 3 voters survive 1 failure, and 4 voters also survive only 1. With more than 7 voters, every write waits for a large quorum.',
    fix: 'Run 1, 3, 5 or 7 voters, and make any additional members observers.',
  },
  'ZK-ENSEMBLE-004': {
    severity: 'error',
    title: 'A member has a loopback or wildcard address',
    cause:
      'The server list gives a member an address such as `localhost`, `127.0.0.1` or `0.0.0.0`. Any other member that connects to this address would reach its own host, and not the intended member.',
    fix: 'In `ZK_ENSEMBLE`, use a DNS name or IP address at which all members can reach that member.',
  },
  'ZK-IDENTITY-001': {
    severity: 'error',
    title: 'The server id cannot be derived from the pod name',
    cause:
      'The server id (`myid`) is derived from the ordinal at the end of the pod name, as in `zk-0`. The name of this pod or host does not end in an ordinal. That happens in a Deployment and in Docker. It also happens with `hostNetwork`, where the pod has the hostname of its node.',
    fix: 'Run the pods in a StatefulSet and set `POD_NAME` from `metadata.name`. Alternatively, list all members in `ZK_ENSEMBLE` and set `ZK_MYID` for each.',
  },
  'ZK-IDENTITY-002': {
    severity: 'error',
    title: 'This server does not match the server list',
    cause:
      "The server list has no entry that matches this server's id, name and role, or the list is inconsistent. A common cause is scaling up the StatefulSet without raising `ZK_REPLICAS`. Other causes are an id outside 0 to 255, a server list that contains only observers, and a `ZK_REPLICAS` that disagrees with `ZK_ENSEMBLE`.",
    fix: "Correct the setting that the message names, and use the same server list on every member. If you have scaled up the StatefulSet, raise `ZK_REPLICAS` to match. If an id is out of range, change `ZK_MYID_OFFSET`, the number that is added to the pod's ordinal to get its id. If the list has only observers, make at least one member a voter. If `ZK_REPLICAS` and `ZK_ENSEMBLE` disagree, remove one of them.",
  },
  'ZK-IDENTITY-003': {
    severity: 'error',
    title: 'The DNS domain of the members is unknown',
    cause:
      "The hostname has no domain and `ZK_DOMAIN` is not set, so the members could not resolve each other's names.",
    fix: 'Set `serviceName` in the StatefulSet to its headless Service, or set `ZK_DOMAIN`, for example to `zk-headless.default.svc.cluster.local`. In Docker Compose, list the service names in `ZK_ENSEMBLE`.',
  },
  'ZK-IDENTITY-004': {
    severity: 'error',
    title: 'Two members have the same address or id',
    cause:
      '`ZK_ENSEMBLE` lists the same host and port twice, or two pods in the manifest would get the same server id.',
    fix: 'List every member only once in `ZK_ENSEMBLE`. Give members on the same host different ports. If `ZK_MYID` or `POD_NAME` has the same value in every pod, remove that variable.',
  },
  'ZK-MEMBERSHIP-002': {
    severity: 'error',
    title: 'A setting is incompatible with dynamic membership',
    cause:
      '`ZK_MEMBERSHIP=dynamic` is set, but the ZooKeeper version is too old or a zoo.cfg key conflicts with dynamic membership. Old versions are refused because they cannot restrict the `reconfig` command to an authenticated user. The conflicting zoo.cfg entries are `reconfigEnabled=false`, `standaloneEnabled=true`, `skipACL=yes`, `dynamicConfigFile`, `DigestAuthenticationProvider.superDigest`, `group.N` and `weight.N`.',
    fix: 'Remove the key that the message names, or upgrade to ZooKeeper 3.8 or later. If you need the key, set `ZK_MEMBERSHIP=static`.',
  },
  'ZK-MEMBERSHIP-004': {
    severity: 'error',
    title:
      'This member uses static membership, but the ensemble uses dynamic membership and does not include it',
    cause:
      'This member has `ZK_MEMBERSHIP=static`, but the other members use dynamic reconfiguration. Their current server list does not include this member. Running with two different server lists could result in two leaders (split brain) and lose acknowledged writes.',
    fix: 'Set `ZK_MEMBERSHIP=dynamic`, so that this member is added to the server list of the running ensemble.',
  },
  'ZK-MEMBERSHIP-005': {
    severity: 'warning',
    title: "This member's address differs from the committed configuration",
    cause:
      "With dynamic reconfiguration, the ensemble stores its own server list, called the committed configuration. That list has a different host or different quorum ports for this member than the member's own settings do. zk-entrypoint uses the address from the committed configuration.",
    fix: "Change this member's settings back to the host and ports in the committed configuration. The message shows those values.",
  },
  'ZK-MEMBERSHIP-006': {
    severity: 'error',
    title: 'The dynamic configuration file on the volume cannot be used',
    cause:
      'With dynamic reconfiguration, ZooKeeper stores the current server list in a file on the data volume. That file is unreadable or corrupt, or contains something that zk-entrypoint does not support.',
    fix: 'If the message gives a specific remedy, follow it. Otherwise, replace the file that the message names with a copy from a running member.',
  },
  'ZK-MEMBERSHIP-007': {
    severity: 'note',
    title: 'This member is waiting to join the ensemble',
    cause:
      'With `ZK_MEMBERSHIP=dynamic`, the running ensemble must add each new member to its server list. This member has not been added yet. It waits until the other members have quorum, because only a quorum can change the list. This is normal while you scale up. A member that was removed from the ensemble earlier does not become a voter again automatically.',
    fix: 'If the wait does not end, run `zk-entrypoint status` and start the members that are down. The message says what this member is waiting for.',
  },
  'ZK-PEER-001': {
    severity: 'warning',
    strict: 'never',
    title: 'Another server reports the same server id',
    cause:
      'Another running server reports that it has the same server id as this member. This is only a warning, because a single faulty peer must not be able to block startup. If this member has data, it starts anyway. If it has no data, it ignores that peer and keeps waiting for the other members.',
    fix: 'Give each member a unique id. Check `ZK_MYID` and `ZK_MYID_OFFSET` on both servers.',
  },
  'ZK-PEER-002': {
    severity: 'warning',
    strict: 'never',
    title: 'A peer belongs to another ensemble',
    cause:
      'A host name in the server list resolves to a server that says it belongs to another ensemble. Either the host name is wrong, or its DNS record is stale. If this member has data, it starts anyway. If it has no data, it ignores that peer and keeps waiting for the other members.',
    fix: 'Check `ZK_ENSEMBLE`, `ZK_DOMAIN` and `ZK_CLUSTER_NAME` on both servers.',
  },
  'ZK-PEER-003': {
    severity: 'warning',
    strict: 'never',
    title: 'A peer has a different server list',
    cause:
      'Another member was started with a different server list. That is expected during a rolling update that changes the list, and for a short time after you add members. A difference that could create a second quorum is reported separately, as ZK-PEER-008 or ZK-PEER-009.',
    fix: 'Wait for the rolling update to finish, or for the new members to join. If the warning stays and you use static membership, set the same `ZK_REPLICAS` or `ZK_ENSEMBLE` on all members.',
  },
  'ZK-PEER-019': {
    severity: 'note',
    title: 'No name of another member resolves',
    cause:
      "A pod of a StatefulSet gets its DNS name from the headless Service that `serviceName` names. If no member's name resolves, either that Service is missing or does not select the pods, or no other pod is running.",
    fix: 'Create the headless Service, with `clusterIP: None`, `publishNotReadyAddresses: true` and the labels of the pods as its selector. If it exists, find out why the other pods are not running.',
  },
  'ZK-PEER-020': {
    severity: 'warning',
    strict: 'never',
    title: 'The upgrade check could not ask all members',
    cause:
      'Before a rollout, the check compares the new TLS and SASL settings with those of the running members. Some did not answer, so it may have missed a skipped step. It does not stop the upgrade, which may be what repairs or creates those members.',
    fix: "If the members are running, allow the check's pod to reach DNS and their health port. Otherwise, no action is needed.",
  },
  'ZK-PEER-005': {
    severity: 'warning',
    strict: 'always',
    title: "This member's DNS name does not resolve to this pod",
    cause:
      'The member\'s own name did not resolve within `ZK_DNS_TIMEOUT`, or it resolves to another machine. Until the name resolves to this pod, the other members cannot connect to it, and they log `UnknownHostException` or "Cannot open channel". The server is started anyway.',
    fix: 'Check that the headless Service exists, selects the pods and has `publishNotReadyAddresses: true`. Also check `ZK_DOMAIN`, and the `serviceName` of the StatefulSet.',
  },
  'ZK-PEER-007': {
    severity: 'warning',
    strict: 'never',
    title: 'This member has stale data from before it was removed',
    cause:
      "A peer reports that the ensemble has been running without this member. The data on this member's volume may therefore be out of date. This happens when an old PVC is reused after scaling down and up again. If enough members return with stale data, they could form a quorum that lacks the latest writes. The warning can also appear briefly while you add members.",
    fix: 'If this member was removed by scaling down, stop it and empty its volume, so that it syncs from the quorum. If you are adding members, wait for the rolling update to finish.',
  },
  'ZK-PEER-008': {
    severity: 'error',
    title: 'The running quorum has an incompatible voter list',
    cause:
      "The voters in this member's server list differ too much from the voters that the running members use. Two separate groups of members could each form a majority, one under each list. They could then elect two leaders (split brain) and lose acknowledged writes.",
    fix: 'Revert this member to the server list of the running members. Then change the list in the smaller steps that the message shows, and complete a rolling update after each step.',
  },
  'ZK-PEER-009': {
    severity: 'note',
    title: 'This member is waiting for a safe change of the voter list',
    cause:
      'This member was restarted with a changed list of voters. If it started now, the members that still have the old list could form a second quorum. This member therefore waits and fails its readiness probe, which pauses the rolling update.',
    fix: 'Start the members that are unreachable, and wait until all of them are running with the previous voter list. Alternatively, revert this member to the previous voter list. The message names the members that this member is waiting for.',
  },
  'ZK-PEER-010': {
    severity: 'error',
    title: 'Most servers in the list belong to another ensemble',
    cause:
      "Most of the voters' host names in the server list resolve to members of another ensemble. If this server started, it would follow the leader of that ensemble and discard its own data.",
    fix: 'Correct `ZK_ENSEMBLE`, `ZK_DOMAIN` or `ZK_CLUSTER_NAME`. Look for a namespace or Service name that was copied from another installation.',
  },
  'ZK-PEER-011': {
    severity: 'warning',
    strict: 'never',
    title: "A peer's response is not signed with the peer key",
    cause:
      "Members sign the responses of their health endpoint with a shared secret, `ZK_PEER_KEY`. The response from one peer's address has no valid signature. Either that member does not have the key yet, or another program is listening at its address. With `ZK_PEER_AUTH=need`, such responses are ignored.",
    fix: 'Set the same `ZK_PEER_KEY` on all members. During a key rotation, give every member both the old and the new key. If the keys already match, find out which program is listening at the address in the message.',
  },
  'ZK-PEER-012': {
    severity: 'error',
    title: 'The peer key file is world-readable',
    cause:
      'Every user in the container can read the file that `ZK_PEER_KEY_FILE` points to, so the key is not secret.',
    fix: "Mount the Secret with `defaultMode: 0440` and set `fsGroup` in the pod's security context. In Docker, run `chmod o-r` on the host file.",
  },
  'ZK-PEER-014': {
    severity: 'warning',
    title: 'The health endpoint listens only on loopback',
    cause:
      "`ZK_HEALTH_ADDRESS` is a loopback address. The other members cannot query this member's state, and the kubelet's HTTP probes cannot reach it.",
    fix: 'Remove `ZK_HEALTH_ADDRESS`. To protect the health endpoint, use a NetworkPolicy and `ZK_PEER_KEY_FILE`.',
  },
  'ZK-PEER-016': {
    severity: 'warning',
    strict: 'never',
    title: 'The other members do not continue the data of this member',
    cause:
      "This member's data and the data of the other voters do not come from the same sequence of writes, so neither is simply a newer version of the other. There are three usual causes: the other voters lost their volumes and began again with an empty database, some volumes were rolled back to older copies, or this member's volume is left over from an earlier installation. If this member joined, ZooKeeper would overwrite one set of data with the other, or mix the two. If it formed a quorum of its own instead, clients would see two different sets of data. It therefore does not join until you choose which data to keep.",
    fix: "To keep this member's data, back it up with `zk-entrypoint backup`, and restore that archive into the ensemble. To keep the data of the other voters instead, run `zk-entrypoint restore --join` in this member's container. That command moves this member's data to the directory zk-entrypoint.set-aside on its volume (the quarantine), so that the member can sync from the others. If ZooKeeper is already running in this member, stop it first with `zk-entrypoint hold --without-quorum`, and start it again afterwards with `zk-entrypoint release`.",
  },
  'ZK-PEER-021': {
    severity: 'warning',
    strict: 'never',
    title: 'The ensemble keeps electing leaders',
    cause:
      'In the last 10 minutes, this member has seen more elections than a rolling restart and a failover can cause. Each election disconnects all clients, although the members serve in between.',
    fix: 'Follow "Repeated elections" in docs/troubleshooting.md. The warning ends by itself within 10 minutes of the last election.',
  },
  'ZK-PEER-022': {
    severity: 'warning',
    strict: 'never',
    title: 'A record from the leader is too large',
    cause:
      'ZooKeeper left its leader with the error "Unreasonable length". Without the Java extension, the transaction that ends a session lists all its ephemeral paths. If the followers cannot read it, they elect another leader, which tries again. The error also occurs if the members have different values of `jute.maxbuffer`.',
    fix: 'Set `jute.maxbuffer.extrasize` in `ZK_EXTRA_CONFIG` on all members to the value in the message, and restart them. Keep the setting, because the transaction logs then contain that record.',
  },
  'ZK-PEER-017': {
    severity: 'warning',
    strict: 'never',
    title: 'The sync from the leader keeps failing',
    cause:
      "This member finds a leader, but each attempt to fetch the leader's data ends in an error. ZooKeeper keeps trying. Usually the connection is reset, or the sync takes longer than `initLimit` allows.",
    fix: 'Look for the cause in the logs of this member and of the leader. Raise `ZK_INIT_LIMIT` on all members if the sync takes too long.',
  },
  'ZK-PEER-018': {
    severity: 'warning',
    strict: 'never',
    title: 'The member to sync from has wrong data',
    cause:
      "The members regularly compare their data, and a member whose data differs from the majority's marks its own data as wrong. This member refuses to sync from such a server, because a snapshot from it would copy the wrong data. Usually that server is the leader. If it runs with zk-entrypoint's Java extension (an add-on to the ZooKeeper server that is on by default), it steps down as soon as the other voters can elect a leader among themselves. The server can also be a follower, if observers sync from followers (`observerMasterPort`). The observer then tries the next follower.",
    fix: "The message names the member with the wrong data. If it is a follower, give it an empty volume with `kubectl zk replace-volume POD`. If it is the leader and most voters have the right data, run `zk-entrypoint hold --without-quorum` in the leader's container, which stops ZooKeeper there so that the others can elect a new leader. If too few voters have the right data, back up one that has it, and restore that archive into the ensemble. If you decide to accept the leader's data instead, remove the mark by deleting the file `version-2/zk-entrypoint.differs` in the leader's data directory.",
  },
} satisfies CodeDefinitions;
