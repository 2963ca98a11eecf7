import type { CodeDefinitions } from './definition.ts';

const RECOVER =
  'put any members that keep exiting on hold, and run `kubectl zk recover --dry-run`, which looks for intact data (docs/recovery.md). Outside Kubernetes, the command is `zk-entrypoint recover`. Restore a backup only if it finds none.';

const REPLACE_DATA = `If the other members have quorum, give this member an empty volume, so that it syncs from them. In Kubernetes, \`kubectl zk replace-volume POD\` does that safely. If they have no quorum, keep every volume and start the members whose data is intact. If those are too few for a quorum, ${RECOVER}`;

const AUTOMATIC_REPAIR =
  'To have the data replaced automatically, set `ZK_REPAIR=quorum`. zk-entrypoint then moves the corrupt data aside and lets this member sync from the others, provided that they have quorum without it.';

/** Codes about the volumes, snapshots and transaction logs. */
export const storageCodes = {
  'ZK-FILE-001': {
    severity: 'error',
    title: 'A data directory cannot be listed',
    cause:
      'zk-entrypoint cannot read the version-2 directory, in which ZooKeeper keeps its snapshots and transaction logs. It therefore cannot tell whether the volume has data.',
    fix: `Check the mount, the permissions and the health of the disk. A corrupt volume must be replaced. ${REPLACE_DATA}`,
  },
  'ZK-SPACE-005': {
    severity: 'warning',
    strict: 'never',
    title: 'The disk is almost full',
    cause:
      'A data volume is running out of space or inodes. To free space, zk-entrypoint purges old snapshots and transaction logs ahead of schedule. As a last resort, it deletes its reserve file, which holds disk space for such emergencies (see `ZK_DISK_RESERVE`). If the disk fills up ("No space left on device"), the member stops, and starts again when there is space.',
    fix: 'Expand the PVC (in the chart, with `persistence.expandTo`), or delete files that ZooKeeper does not need. For example, check the zk-entrypoint.set-aside directory, which holds old data that zk-entrypoint has moved aside. Its `before-restore-*` subdirectories hold the data from before a restore, so keep them if you may want to undo that restore. Do not delete snapshots or transaction logs by hand.',
  },
  'ZK-VOLUME-001': {
    severity: 'error',
    title: 'The volume belongs to another member',
    cause:
      "The server id that is stored on the volume differs from this member's id, or the `myid` file is unreadable. The id is stored in `myid` and in the state file, zk-entrypoint.json. Running with another member's data can lose writes.",
    fix: "Attach the PVC that belongs to this member, and do not edit `myid`. By default, a member's id is its pod ordinal plus 1, so if the volumes come from a Helm chart whose server ids start at 0, set `ZK_MYID_OFFSET=0`. If the PVC is the right one and only `myid` is damaged, `kubectl zk replace-volume POD` gives the member a new volume.",
  },
  'ZK-VOLUME-003': {
    severity: 'error',
    title: 'A directory is not writable',
    cause:
      'The user that runs ZooKeeper cannot write to a directory that it needs, or cannot access files on the volume ("Permission denied", "Read-only file system").',
    fix: "Set `fsGroup` in the pod's security context, or chown the directory to the uid in the message. If the directory is read-only because of `readOnlyRootFilesystem`, mount a volume at the directory that the message names.",
  },
  'ZK-VOLUME-004': {
    severity: 'error',
    title: 'There are transaction logs but no snapshot',
    cause:
      'The volume has transaction logs but no snapshot, so ZooKeeper would exit with "No snapshot found, but there are log entries" (ZOOKEEPER-3056). Either the logs show that a snapshot or a log was lost, or this is a single server whose logs cannot show that they are complete. An intact volume from ZooKeeper 3.4 is otherwise accepted (ZK-VOLUME-080).',
    fix: `${REPLACE_DATA} If you are sure that this server never wrote a snapshot, you can override this check. To do so, set \`ZK_CONSENT\` to the \`trust-empty-snapshots\` token that the message shows.`,
  },
  'ZK-VOLUME-005': {
    severity: 'error',
    title: 'No usable snapshot is left',
    cause:
      'ZooKeeper cannot rebuild its data from the snapshots on this volume. Either every snapshot is corrupt ("Not able to find valid snapshots"), or only an older snapshot is intact and some of the transaction logs after it are missing.',
    fix: `${REPLACE_DATA} ${AUTOMATIC_REPAIR}`,
  },
  'ZK-VOLUME-007': {
    severity: 'error',
    title: 'A transaction log has a corrupt header',
    cause:
      'A transaction log that ZooKeeper must replay has no valid header, so ZooKeeper would exit with "invalid magic number" or an `EOFException` (ZOOKEEPER-2332).',
    fix: `If the message says that the file has no transactions, move only that file away. Otherwise, the data must be replaced. ${REPLACE_DATA} ${AUTOMATIC_REPAIR}`,
  },
  'ZK-VOLUME-010': {
    severity: 'error',
    title: 'The epoch files are corrupt or inconsistent',
    cause:
      'The file `currentEpoch` or `acceptedEpoch` in the data directory is unreadable, or does not match the snapshots and transaction logs. ZooKeeper exits with a message such as "The current epoch is older than the last zxid" (ZOOKEEPER-1653).',
    fix: `${REPLACE_DATA} Edit an epoch file only as the message describes, because a wrong epoch can let stale data win an election.`,
  },
  'ZK-VOLUME-013': {
    severity: 'error',
    title: 'Snapshots or transaction logs are in the wrong directory',
    cause:
      'The volume has snapshots or transaction logs in a directory where ZooKeeper would not look for them. Usually `ZK_DATA_DIR` or `ZK_DATA_LOG_DIR` has changed. ZooKeeper would silently start without that data, or exit with code 3 (ZOOKEEPER-2967).',
    fix: 'Set `ZK_DATA_DIR` and `ZK_DATA_LOG_DIR` back to their previous values, or move the files while the server is stopped.',
  },
  'ZK-VOLUME-014': {
    severity: 'error',
    title: 'The data is too new for this ZooKeeper version',
    cause:
      "The installed ZooKeeper version cannot read all of the data that a newer version wrote. This happens in two cases. A version before 3.6 cannot read all data of 3.6 or later (ZOOKEEPER-3114). A version before 3.8.2 that runs without zk-entrypoint's Java extension (an add-on to the ZooKeeper server) would apply only part of some `multi` transactions that 3.8.2 or later wrote (ZOOKEEPER-4026).",
    fix: 'Run the version that the message names, or a later one. To downgrade anyway, take a backup and then override this check: set `ZK_CONSENT` to the `downgrade` token that the message shows.',
  },
  'ZK-VOLUME-017': {
    severity: 'error',
    title: 'A data directory is not on a volume',
    cause:
      "In Kubernetes, a data directory is in the container's file system or in an anonymous volume, so its data would be lost at every container restart.",
    fix: 'Mount a PVC at /var/lib/zookeeper, or check that `mountPath` matches `ZK_DATA_DIR` and `ZK_DATA_LOG_DIR`.',
  },
  'ZK-VOLUME-018': {
    severity: 'warning',
    strict: 'always',
    title: 'A data directory is on ephemeral storage',
    cause:
      "A data directory is in an `emptyDir`, a tmpfs, an anonymous volume or the container's file system. Its data is lost when the pod or container is removed.",
    fix: 'Mount a PVC at the path in the message. In Docker, mount a named volume or a host directory.',
  },
  'ZK-VOLUME-021': {
    severity: 'error',
    title: 'The volume belongs to another ensemble',
    cause:
      'The volume was last used by an ensemble with a different name or DNS domain. zk-entrypoint reads these from the state file (zk-entrypoint.json) or the dynamic configuration file on the volume. This happens when a PVC is cloned, or when the StatefulSet, Service or namespace is renamed.',
    fix: "Attach the right volume. If this is the right volume, and only the ensemble's name has changed while the members keep their host names, set `ZK_CLUSTER_NAME` to the name that is recorded on the volume. To take the data to another namespace or ensemble, see docs/recovery.md#move-to-another-namespace. If the volume is a copy and the original ensemble still runs, do not set `ZK_CLUSTER_NAME`, but restore the files of the copy into empty volumes (docs/recovery.md#restore-other-data).",
  },
  'ZK-VOLUME-023': {
    severity: 'error',
    title: 'The state file cannot be read',
    cause:
      'The state file, zk-entrypoint.json, records which member and ensemble the volume belongs to. The file is corrupt, or was written by a newer version of zk-entrypoint.',
    fix: 'If a newer version wrote the file, run that version. Otherwise, make sure that the data belongs to this member and delete zk-entrypoint.json. The file is recreated at startup.',
  },
  'ZK-VOLUME-025': {
    severity: 'error',
    title: 'Too many voters were removed at once',
    cause:
      'Too many voters have been removed from the server list since this member last ran, for example by changing `ZK_REPLICAS` from 3 to 1. Acknowledged writes may exist only on the removed members, and would be lost.',
    fix: 'Correct `ZK_REPLICAS` or `ZK_ENSEMBLE`, or scale down in steps that each keep more than half of the voters. If the removed members are permanently lost and you accept possible data loss, you can override this check. To do so, set `ZK_CONSENT` to the `shrink` token that the message shows.',
  },
  'ZK-VOLUME-026': {
    severity: 'warning',
    strict: 'always',
    title: 'The remaining members may lack the latest writes',
    cause:
      'Many members were removed from the server list at once. If the remaining members were not in sync before that change, they may lack writes that the removed members acknowledged. The warning also appears if a standalone server starts with data that an ensemble member wrote.',
    fix: 'Before you remove members from the server list, make sure that the remaining members are running and in sync. If this server runs standalone but belongs to an ensemble, set `ZK_REPLICAS` or `ZK_ENSEMBLE`. If it was always standalone, no action is needed.',
  },
  'ZK-VOLUME-027': {
    severity: 'error',
    title: 'The data of a standalone server is missing',
    cause:
      'The state file (zk-entrypoint.json) shows that this server has run before, but the volume has no snapshots or transaction logs. No other member has a copy, so the server would start empty.',
    fix: 'Check `ZK_DATA_DIR`, `ZK_DATA_LOG_DIR` and the mounts, or restore a backup. To start empty on purpose, override this check: set `ZK_CONSENT` to the `empty-volume` token that the message shows.',
  },
  'ZK-VOLUME-028': {
    severity: 'warning',
    strict: 'always',
    title: 'This member has lost its data',
    cause:
      'The state file (zk-entrypoint.json) shows that this member has run before, but the volume has no data. If an empty member voted, it could help elect a leader that lacks acknowledged writes (ZOOKEEPER-261). This member therefore waits until the other members have quorum, and then syncs from them.',
    fix: `If the other members have quorum, no action is needed. Otherwise, start them. If most members have lost their data, ${RECOVER}`,
  },
  'ZK-VOLUME-029': {
    severity: 'note',
    title: 'A safety check was overridden with ZK_CONSENT',
    cause:
      'A safety check would have prevented startup, but `ZK_CONSENT` contained the token that overrides that check. The time of the override is recorded in zk-entrypoint.json on the volume. A token works only once, and only for this member. It becomes invalid if the state of the volume changes.',
    fix: 'Remove the token from `ZK_CONSENT`. If writes were lost, restart the clients that saw those writes. The server rejects a client that has seen a newer transaction id (zxid) than the server has.',
  },
  'ZK-VOLUME-031': {
    severity: 'error',
    title: 'Another server is using the volume',
    cause:
      'Another process holds the lock on the volume and did not release it in time. For example, a pod that was force-deleted may still be running on its node. If two servers write to the same volume, acknowledged writes are lost.',
    fix: 'Stop the other server, or give each server its own volume.',
  },
  'ZK-VOLUME-032': {
    severity: 'note',
    title: 'The volume cannot be locked',
    cause:
      'zk-entrypoint locks the volume so that two servers cannot use it at once. It could not take the lock, because the image has no `flock` program or the file system does not support locks. A second server on this volume would not be detected.',
    fix: 'Add `flock` (util-linux or BusyBox) to the image, and use a file system that supports locks. Until then, make sure that no two servers share a volume.',
  },
  'ZK-VOLUME-040': {
    severity: 'error',
    title: 'A directory cannot be chowned safely',
    cause:
      "When started as root, zk-entrypoint changes the owner of its directories to `ZK_USER`. It refuses to do so if a link could redirect the change to an unrelated file, such as a system file. Either the directory's path contains a symbolic link that other users can change, or the directory contains a file with several hard links.",
    fix: 'Delete the link or file that the message names, or start the container as the ZooKeeper user with `runAsUser` and `fsGroup`.',
  },
  'ZK-VOLUME-042': {
    severity: 'error',
    title: 'Root privileges cannot be dropped',
    cause:
      'The container starts as root, but is not permitted to switch to `ZK_USER` or to chown the directories. Usually its Linux capabilities were dropped in the security context. zk-entrypoint exits with code 77.',
    fix: 'Start the container as the ZooKeeper user with `runAsUser` and `fsGroup`, so that it does not need root.',
  },
  'ZK-VOLUME-050': {
    severity: 'warning',
    strict: 'never',
    title: 'This member is on hold',
    cause:
      'The command `zk-entrypoint hold` has put this member in maintenance mode. The container runs without ZooKeeper, so that you can repair or restore the volume. The member stays in maintenance mode across restarts.',
    fix: 'When the maintenance is finished, run `zk-entrypoint release` in the pod.',
  },
  'ZK-VOLUME-051': {
    severity: 'error',
    title: 'A transaction log is corrupt',
    cause:
      'A record that ZooKeeper must replay at startup is corrupt ("CRC check failed", "Unreasonable length"), or transactions are missing within an epoch. Typical causes are a disk fault, a full disk (ZOOKEEPER-2332) and the ZooKeeper bug ZOOKEEPER-4712.',
    fix: `${REPLACE_DATA} ${AUTOMATIC_REPAIR}`,
  },
  'ZK-VOLUME-052': {
    severity: 'warning',
    strict: 'never',
    title: 'Corrupt data was moved aside',
    cause:
      "This member's data was corrupt. Because `ZK_REPAIR=quorum` is set, zk-entrypoint moved the data to the zk-entrypoint.set-aside directory, and the member syncs from the other members. The directory keeps the data from the two most recent repairs.",
    fix: 'Check the health of the disk. When the member is serving again, delete the subdirectories of zk-entrypoint.set-aside to free their space. Keep those named `before-restore-*` if you may want to undo a restore.',
  },
  'ZK-VOLUME-053': {
    severity: 'note',
    title: 'The other members were checked for an automatic repair',
    cause:
      "This note accompanies an error about corrupt data, and says whether an automatic repair is possible. A repair discards this member's data and syncs it again from the other members. That is safe only if they have quorum and have all of the data.",
    fix: `If the message says that the other members have quorum and all of the data, set \`ZK_REPAIR=quorum\` or follow the manual steps in the message. Otherwise, keep every volume, and start the other members. If too few are intact for a quorum, ${RECOVER}`,
  },
  'ZK-VOLUME-054': {
    severity: 'error',
    title: 'The transaction logs have a gap',
    cause:
      'Some transactions are in neither the snapshots nor the transaction logs on this volume. A log is truncated or missing, a needed snapshot was deleted, or the log volume was replaced. ZooKeeper would start without the missing transactions, and this member could then become the leader. zk-entrypoint also notices if only the newest transactions are missing, because it records the latest zxid on the volume.',
    fix: `If the log volume was replaced, attach the original, and if a file was moved away, put it back. ${REPLACE_DATA} ${AUTOMATIC_REPAIR} If only the newest transactions are missing and you accept losing them, you can override this check: set \`ZK_CONSENT\` to the one-time token that the message shows.`,
  },
  'ZK-VOLUME-057': {
    severity: 'error',
    title: 'The data contains a record larger than jute.maxbuffer',
    cause:
      'A transaction or znode on the volume is larger than `jute.maxbuffer` allows, so ZooKeeper cannot load it, and exits with "Unreasonable length". Either `jute.maxbuffer` was lowered after the record was written, or a session with very many ephemeral znodes was closed in one large transaction. The data is not corrupt, so the automatic repair (`ZK_REPAIR=quorum`) does not replace it.',
    fix: 'Raise `jute.maxbuffer` on all members, for example with `JVMFLAGS=-Djute.maxbuffer=8388608`. The message gives a value that is large enough for the record. If you lowered the limit, go back to at least its previous value.',
  },
  'ZK-VOLUME-058': {
    severity: 'error',
    title: 'The archive in ZK_RESTORE_FROM cannot be restored',
    cause:
      '`ZK_RESTORE_FROM` tells a new ensemble to start from a backup, but the archive that it names is missing, corrupt or unsuitable. The member does not fall back to starting empty.',
    fix: 'If the message names a setting that prevents the restore, change that setting. Otherwise, provide an archive that `zk-entrypoint backup --verify` accepts, or unset `ZK_RESTORE_FROM` to start with no data.',
  },
  'ZK-VOLUME-070': {
    severity: 'error',
    title: 'A migrated server has a snapshot but no transaction log',
    cause:
      'A standalone server is starting under zk-entrypoint for the first time, on data that another ZooKeeper image wrote. It has found a snapshot, but no transaction logs. The writes since the last snapshot would be lost. The official image keeps the logs in `/datalog`, which is an anonymous volume unless you mounted one there, and Docker Compose may not reattach it when the image changes.',
    fix: 'Find the volume with the `version-2/log.*` files (`docker volume ls --filter dangling=true`), mount it, and set `ZK_DATA_LOG_DIR` to its path. If the logs are gone and you accept losing the writes since the snapshot, override this check: set `ZK_CONSENT` to the one-time token that the message shows. The token is valid only for the host name that it was issued for. In Docker, where a new container gets a new host name, first give the container a fixed `hostname`, and then use the token from its next start.',
  },
  'ZK-VOLUME-071': {
    severity: 'warning',
    title: 'A migrated server has only an empty snapshot',
    cause:
      "A standalone server is starting under zk-entrypoint for the first time, on a volume that another ZooKeeper image used. The volume has no transaction logs, and its only snapshot is the empty `snapshot.0`. That is normal if the previous server never had a client. Otherwise, all of the previous server's data is in transaction logs on another volume, and this server starts without that data.",
    fix: 'If the previous server had data, stop this one before clients write to it. Mount the volume with the `version-2/log.*` files, and set `ZK_DATA_LOG_DIR` to its path.',
  },
  'ZK-VOLUME-072': {
    severity: 'error',
    title: 'The data does not match the digest in the transaction log',
    cause:
      "The leader records a digest (checksum) of its data with each transaction. At the start of one epoch, this member's data does not match that digest, so either this member or the leader of that epoch has lost a transaction log. zk-entrypoint cannot tell which of them has the right data, so the automatic repair (`ZK_REPAIR=quorum`) does not replace this member's data.",
    fix: "Connect to the other members with a ZooKeeper client, and check that they have all the data that you expect. If they do, give this member an empty volume, so that it syncs from them. If they do not, keep this member's volume, and add `digest.enabled=false` to `ZK_EXTRA_CONFIG`. That turns off the digest check, so that this member starts with the data that it has.",
  },
  'ZK-VOLUME-076': {
    severity: 'error',
    title: 'ZooKeeper cannot read an intact snapshot',
    cause:
      "The newest snapshot has a correct checksum, but ZooKeeper cannot read it. Usually `digest.enabled` has changed since the snapshot was written. ZooKeeper 3.9 rejects such a snapshot unless it runs with zk-entrypoint's Java extension, an add-on to the ZooKeeper server. The data is not corrupt, so the automatic repair (`ZK_REPAIR=quorum`) does not replace it.",
    fix: 'Add `digest.enabled=false` and `serializeLastProcessedZxid.enabled=false` to `ZK_EXTRA_CONFIG`. Once the server has written a new snapshot, you can give both keys the values that you want. If the server still cannot read the snapshot, the cause is a different one: search the log for "problem reading snap file" to see ZooKeeper\'s error.',
  },
  'ZK-VOLUME-077': {
    severity: 'error',
    title: 'A volume that refuses chmod would expose secrets',
    cause:
      "zk-entrypoint must write a file that contains a password or a private key to the directory that the message names. The volume there refuses `chmod` and gives every file the same owner and mode, as an SMB share does, and that mode lets every user read the file. Such a volume is harmless for ZooKeeper's data, but would expose the secret.",
    fix: "Mount the volume with the options `uid=UID`, `file_mode=0600` and `dir_mode=0700`, where UID is the uid of the container's user. In Kubernetes, these go in the `mountOptions` of the StorageClass or PersistentVolume. Alternatively, use another volume for the directory that the message names.",
  },
  'ZK-VOLUME-078': {
    severity: 'warning',
    strict: 'never',
    title: 'A volume that ignores chmod exposes secrets',
    cause:
      "zk-entrypoint writes a file that contains a password or a private key to the directory that the message names. The volume there accepts `chmod` but does not change the file's mode, so every user can read the secret.",
    fix: "Mount the volume with the options `uid=UID`, `file_mode=0600` and `dir_mode=0700`, where UID is the uid of the container's user. In Kubernetes, these go in the `mountOptions` of the StorageClass or PersistentVolume. Alternatively, use another volume for the directory that the message names.",
  },
  'ZK-VOLUME-079': {
    severity: 'error',
    title: 'A snapshot lacks an ACL',
    cause:
      'ZooKeeper cannot load the snapshot, because a znode refers to an ACL that the snapshot lacks (ZOOKEEPER-4689). This happens if the ACL was first used while the snapshot was being written. At every start, zk-entrypoint rewrites such a snapshot, and adds the missing ACL from the transaction log. On this member, the rewrite failed, and the server ran without the Java extension, which can load the snapshot as it is. The data is intact, so the automatic repair (`ZK_REPAIR=quorum`) does not replace it.',
    fix: 'Make sure that the data volume has room for a copy of the newest snapshot. Then restart the member. This fix needs no other member, so it also works for a standalone server.',
  },
  'ZK-VOLUME-080': {
    severity: 'note',
    title: 'The volume has no snapshot yet',
    cause:
      'ZooKeeper 3.4 writes its first snapshot after 50,000 transactions or more, and later versions refuse a volume without one. If the transaction logs have all the data, zk-entrypoint adds an empty snapshot, from which ZooKeeper replays them. If they may be incomplete and the other members form a quorum, it moves them to the zk-entrypoint.set-aside directory instead, and the member syncs from the leader.',
    fix: 'No action is needed. You can delete zk-entrypoint.set-aside once the member is serving.',
  },
  'ZK-VOLUME-081': {
    severity: 'note',
    title: 'Transaction logs without a snapshot may be incomplete',
    cause:
      'The volume has no snapshot, as is usual with ZooKeeper 3.4, and its logs cannot prove that it never had one. The member waits until a quorum is serving, or until the logs of other voters confirm that it lacks no write.',
    fix: 'Start the other members. If they cannot start and you are sure that this volume never had a snapshot, use the consent token in the log of the member.',
  },
} satisfies CodeDefinitions;
