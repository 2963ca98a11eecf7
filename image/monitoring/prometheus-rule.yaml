# Written by npm run docs from image/monitoring/zookeeper-rules.yaml; docs/runbook.md says what to do.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: zookeeper
spec:
  groups:
    - name: zookeeper
      rules:
        - alert: ZooKeeperWithoutQuorum
          expr: 'max by (namespace, job) (zk_entrypoint_without_quorum_seconds{}) > 60'
          labels: { severity: critical }
          annotations:
            summary: '{{ $labels.namespace }}/{{ $labels.job }}: a member has had no quorum for {{ $value | humanizeDuration }}'
            description: 'Run zk-entrypoint status on any running member to see which members are down.'
            action: 'Run zk-entrypoint status on any running member to see which members are down.'
            runbook_url: docs/runbook.md#zookeeperwithoutquorum
        - alert: ZooKeeperNotOneLeader
          expr: 'sum by (namespace, job) (zookeeper_mode{mode=~"leader|standalone"} or up{job="zookeeper"} == 0) != 1'
          for: 2m
          labels: { severity: critical }
          annotations:
            summary: '{{ $labels.namespace }}/{{ $labels.job }}: {{ $value }} members are the leader, instead of exactly one'
            description: 'If there is no leader, check that the pods are running and look for election errors in their logs. If there are several leaders, compare the server lists of the members.'
            action: 'If there is no leader, check that the pods are running and look for election errors in their logs. If there are several leaders, compare the server lists of the members.'
            runbook_url: docs/runbook.md#zookeepernotoneleader
        - alert: ZooKeeperRepeatedElections
          expr: 'max by (namespace, job) (zk_entrypoint_repeated_elections{}) > 0'
          labels: { severity: critical }
          annotations:
            summary: '{{ $labels.namespace }}/{{ $labels.job }}: the ensemble keeps electing leaders'
            description: 'Run zk-entrypoint status, and look in the logs of the members for the reason why they leave their leader.'
            action: 'Run zk-entrypoint status, and look in the logs of the members for the reason why they leave their leader.'
            runbook_url: docs/runbook.md#zookeeperrepeatedelections
        - alert: ZooKeeperWritesBlocked
          expr: 'max by (namespace, job) (zk_entrypoint_writes_blocked_seconds{}) > 30'
          labels: { severity: critical }
          annotations:
            summary: '{{ $labels.namespace }}/{{ $labels.job }}: no write has committed for {{ $value | humanizeDuration }}'
            description: 'Run zk-entrypoint status to see which voters are stalled or down.'
            action: 'Run zk-entrypoint status to see which voters are stalled or down.'
            runbook_url: docs/runbook.md#zookeeperwritesblocked
        - alert: ZooKeeperVolumeStalled
          expr: 'zk_entrypoint_volume_stalled_seconds{} > 30'
          labels: { severity: critical }
          annotations:
            summary: 'The {{ $labels.volume }} volume of {{ or $labels.pod $labels.instance }} has completed no write for {{ $value | humanizeDuration }}'
            description: 'Check the storage and the kernel log of the node, and stop no other member until the volume has recovered.'
            action: 'Check the storage and the kernel log of the node, and stop no other member until the volume has recovered.'
            runbook_url: docs/runbook.md#zookeepervolumestalled
        - alert: ZooKeeperDataDiffers
          # last_over_time bridges comparisons without a result. ZooKeeper's own counter also rises after a snapshot sync,
          # so it is used only for members whose zk-entrypoint is too old to compare the data.
          expr: 'last_over_time(zk_entrypoint_data_differs{}[5m]) == 1 or (increase(digest_mismatches_count{}[5m]) > 0 unless zk_entrypoint_data_compared{})'
          for: 10m
          labels: { severity: critical }
          annotations:
            summary: '{{ or $labels.pod $labels.instance }} has data that differs from that of other members'
            description: 'Run zk-entrypoint status, which names the member that differs from the majority and says how to replace its data.'
            action: 'Run zk-entrypoint status, which names the member that differs from the majority and says how to replace its data.'
            runbook_url: docs/runbook.md#zookeeperdatadiffers
        - alert: ZooKeeperVolumeNearlyFull
          expr: 'zk_entrypoint_volume_free_bytes{} / zk_entrypoint_volume_size_bytes{} < 0.1'
          for: 5m
          labels: { severity: critical }
          annotations:
            summary: 'The {{ $labels.volume }} volume of {{ or $labels.pod $labels.instance }} has {{ $value | humanizePercentage }} free space left'
            description: 'Expand the PVC. ZooKeeper stops when it cannot write to its volume.'
            action: 'Expand the PVC. ZooKeeper stops when it cannot write to its volume.'
            runbook_url: docs/runbook.md#zookeepervolumenearlyfull
        - alert: ZooKeeperMemberDown
          expr: 'up{job="zookeeper"} == 0 or zk_entrypoint_jvm_running{} == 0'
          for: 5m
          labels: { severity: warning }
          annotations:
            summary: '{{ or $labels.pod $labels.instance }} cannot be scraped, or its ZooKeeper JVM is not running'
            description: 'Run kubectl describe pod to see why the container exited, and kubectl logs to see what it is waiting for.'
            action: 'Run kubectl describe pod to see why the container exited, and kubectl logs to see what it is waiting for.'
            runbook_url: docs/runbook.md#zookeepermemberdown
        - alert: ZooKeeperQuorumAtTheEdge
          expr: 'sum by (namespace, job) (zookeeper_mode{mode=~"leader|follower"} unless ignoring (mode) zk_entrypoint_member_of_configuration{} == 0) == floor(max by (namespace, job) (zk_entrypoint_members{role="voter"}) / 2) + 1 and max by (namespace, job) (zk_entrypoint_members{role="voter"}) > 2'
          for: 5m
          labels: { severity: warning }
          annotations:
            summary: '{{ $labels.namespace }}/{{ $labels.job }}: {{ $value }} voters are serving; one more failure loses quorum'
            description: 'Bring the missing voter back up before you restart any other pod.'
            action: 'Bring the missing voter back up before you restart any other pod.'
            runbook_url: docs/runbook.md#zookeeperquorumattheedge
        - alert: ZooKeeperFollowersNotInSync
          expr: 'learners{} - synced_followers{} - (synced_observers{} or learners{} * 0) > 0'
          for: 5m
          labels: { severity: warning }
          annotations:
            summary: '{{ $value }} members are not in sync with {{ or $labels.pod $labels.instance }}'
            description: 'Run zk-entrypoint status to see which members lag, then check their disks and the network.'
            action: 'Run zk-entrypoint status to see which members lag, then check their disks and the network.'
            runbook_url: docs/runbook.md#zookeeperfollowersnotinsync
        - alert: ZooKeeperMemberRemoved
          expr: 'zk_entrypoint_member_of_configuration{} == 0'
          for: 15m
          labels: { severity: warning }
          annotations:
            summary: '{{ or $labels.pod $labels.instance }} is still running, but was removed from the ensemble'
            description: 'Scale the StatefulSet down to the remaining members, or delete this pod to let it rejoin.'
            action: 'Scale the StatefulSet down to the remaining members, or delete this pod to let it rejoin.'
            runbook_url: docs/runbook.md#zookeepermemberremoved
        - alert: ZooKeeperMembersNotAsWished
          expr: 'max by (namespace, job) (sum without (role) (zk_entrypoint_members{role="voter"}) unless zk_entrypoint_member_of_configuration{} == 0) - min by (namespace, job) (sum without (role) (zk_entrypoint_members{role="voter"}) unless zk_entrypoint_member_of_configuration{} == 0) > 0'
          for: 30m
          labels: { severity: warning }
          annotations:
            summary: '{{ $labels.namespace }}/{{ $labels.job }}: the members disagree on the number of voters by {{ $value }}'
            description: 'Run zk-entrypoint status --output wide to see the members. Finish the scaling or the rolling update, or correct the settings of the pods that differ.'
            action: 'Run zk-entrypoint status --output wide to see the members. Finish the scaling or the rolling update, or correct the settings of the pods that differ.'
            runbook_url: docs/runbook.md#zookeepermembersnotaswished
        - alert: ZooKeeperRolloutBlocked
          # These metrics of kube-state-metrics also exist if the controller cannot start. `up` selects the members' StatefulSets.
          # A terminating pod, as on a dead node, never counts as updated, so it is subtracted. That metric is optional, so the
          # revisions must also differ, unless a ready pod is outdated, as in a rollback.
          expr: >-
            (
              max by (namespace, statefulset) (kube_statefulset_status_replicas - kube_statefulset_status_replicas_updated and changes(kube_statefulset_status_replicas_updated[15m]) == 0)
              - (
                count by (namespace, statefulset) (label_replace(group by (namespace, pod) (kube_pod_deletion_timestamp), "statefulset", "$1", "pod", "(.+)-[0-9]+"))
                or 0 * group by (namespace, statefulset) (kube_statefulset_status_replicas)
              ) > 0
              unless on (namespace, statefulset) (
                kube_statefulset_status_current_revision and kube_statefulset_status_update_revision
                unless on (namespace, statefulset) kube_statefulset_status_replicas_ready > kube_statefulset_status_replicas_updated
              )
            )
            * on (namespace, statefulset) group_right () group by (namespace, job, statefulset) (label_replace(up{job="zookeeper"}, "statefulset", "$1", "pod", "(.+)-[0-9]+"))
          for: 15m
          labels: { severity: warning }
          annotations:
            summary: '{{ $labels.namespace }}/{{ $labels.statefulset }}: {{ $value }} pods have an outdated template, and none has been replaced for 30 minutes'
            description: 'Run kubectl zk status, which says whether the rollout is paused or what blocks it.'
            action: 'Run kubectl zk status, which says whether the rollout is paused or what blocks it.'
            runbook_url: docs/runbook.md#zookeeperrolloutblocked
        - alert: ZooKeeperRestartsOften
          expr: 'changes(zk_entrypoint_start_time_seconds{}[1h]) > 2'
          labels: { severity: warning }
          annotations:
            summary: '{{ or $labels.pod $labels.instance }} restarted {{ $value }} times in the last hour'
            description: 'Run kubectl logs --previous. The last lines give the cause and the fix.'
            action: 'Run kubectl logs --previous. The last lines give the cause and the fix.'
            runbook_url: docs/runbook.md#zookeeperrestartsoften
        - alert: ZooKeeperVolumeFullSoon
          expr: 'zk_entrypoint_volume_full_seconds{} < 86400'
          for: 30m
          labels: { severity: warning }
          annotations:
            summary: 'The {{ $labels.volume }} volume of {{ or $labels.pod $labels.instance }} will be full in {{ $value | humanizeDuration }}'
            description: 'Expand the PVC, or set ZK_PURGE_INTERVAL so that old snapshots and transaction logs are deleted.'
            action: 'Expand the PVC, or set ZK_PURGE_INTERVAL so that old snapshots and transaction logs are deleted.'
            runbook_url: docs/runbook.md#zookeepervolumefullsoon
        - alert: ZooKeeperFsyncSlow
          expr: 'rate(fsynctime_sum{}[5m]) / rate(fsynctime_count{}[5m]) > 100'
          for: 10m
          labels: { severity: warning }
          annotations:
            summary: 'An fsync of the transaction log on {{ or $labels.pod $labels.instance }} takes {{ $value | humanize }} ms on average'
            description: 'Move the transaction log to a faster, dedicated disk. Every write waits for an fsync.'
            action: 'Move the transaction log to a faster, dedicated disk. Every write waits for an fsync.'
            runbook_url: docs/runbook.md#zookeeperfsyncslow
        - alert: ZooKeeperRequestsPileUp
          expr: 'outstanding_requests{} > 100'
          for: 5m
          labels: { severity: warning }
          annotations:
            summary: '{{ $value }} requests are queued on {{ or $labels.pod $labels.instance }}'
            description: 'Check the fsynctime metric. The usual cause is a slow disk under the transaction log.'
            action: 'Check the fsynctime metric. The usual cause is a slow disk under the transaction log.'
            runbook_url: docs/runbook.md#zookeeperrequestspileup
        - alert: ZooKeeperConnectionsRefused
          expr: 'increase(connection_rejected{}[10m]) > 0'
          labels: { severity: warning }
          annotations:
            summary: '{{ or $labels.pod $labels.instance }} is rejecting client connections because maxCnxns or maxClientCnxns is reached'
            description: 'Find the client that opens too many connections. kubectl zk top lists them by address.'
            action: 'Find the client that opens too many connections. kubectl zk top lists them by address.'
            runbook_url: docs/runbook.md#zookeeperconnectionsrefused
        - alert: ZooKeeperClientsRejected
          expr: 'increase(tls_handshake_rejected{}[5m]) > 0'
          for: 10m
          labels: { severity: warning }
          annotations:
            summary: '{{ or $labels.pod $labels.instance }} keeps rejecting TLS clients'
            description: 'Search its log for "Rejected the TLS client", which names the address, the subject and the reason.'
            action: 'Search its log for "Rejected the TLS client", which names the address, the subject and the reason.'
            runbook_url: docs/runbook.md#zookeeperclientsrejected
        - alert: ZooKeeperClientsTurnedAway
          expr: 'increase(tls_handshake_exceeded{}[5m]) > 0'
          for: 10m
          labels: { severity: warning }
          annotations:
            summary: '{{ or $labels.pod $labels.instance }} keeps turning TLS clients away because too many connect at once'
            description: 'Give the member more CPU, or find the client that keeps reconnecting.'
            action: 'Give the member more CPU, or find the client that keeps reconnecting.'
            runbook_url: docs/runbook.md#zookeeperclientsturnedaway
        - alert: ZooKeeperFileDescriptorsRunOut
          expr: 'open_file_descriptor_count{} / max_file_descriptor_count{} > 0.85'
          for: 5m
          labels: { severity: warning }
          annotations:
            summary: '{{ or $labels.pod $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors'
            description: 'Raise the open file limit on the node, or lower ZK_MAX_CLIENT_CNXNS. Each connection uses one file descriptor.'
            action: 'Raise the open file limit on the node, or lower ZK_MAX_CLIENT_CNXNS. Each connection uses one file descriptor.'
            runbook_url: docs/runbook.md#zookeeperfiledescriptorsrunout
        - alert: ZooKeeperMemoryNearLimit
          expr: 'zk_entrypoint_memory_used_bytes{} / zk_entrypoint_memory_limit_bytes{} > 0.95'
          for: 15m
          labels: { severity: warning }
          annotations:
            summary: '{{ or $labels.pod $labels.instance }} uses {{ $value | humanizePercentage }} of its memory limit'
            description: 'Lower ZK_HEAP_SIZE or raise the memory limit. The container is OOMKilled when it exceeds the limit.'
            action: 'Lower ZK_HEAP_SIZE or raise the memory limit. The container is OOMKilled when it exceeds the limit.'
            runbook_url: docs/runbook.md#zookeepermemorynearlimit
        - alert: ZooKeeperHeapNearlyFull
          expr: 'jvm_memory_bytes_used{area="heap"} / jvm_memory_bytes_max{area="heap"} > 0.9'
          for: 15m
          labels: { severity: warning }
          annotations:
            summary: 'The heap of {{ or $labels.pod $labels.instance }} is {{ $value | humanizePercentage }} full, and garbage collection is not freeing it'
            description: 'Raise ZK_HEAP_SIZE and the memory limit. Check whether znode_count or watch_count is growing.'
            action: 'Raise ZK_HEAP_SIZE and the memory limit. Check whether znode_count or watch_count is growing.'
            runbook_url: docs/runbook.md#zookeeperheapnearlyfull
        - alert: ZooKeeperCollectsGarbage
          expr: 'sum without (gc) (rate(jvm_gc_collection_seconds_sum{}[5m])) > 0.1'
          for: 10m
          labels: { severity: warning }
          annotations:
            summary: '{{ or $labels.pod $labels.instance }} spends {{ $value | humanizePercentage }} of its time on garbage collection'
            description: 'Raise ZK_HEAP_SIZE. A member that pauses for too long drops out of the quorum.'
            action: 'Raise ZK_HEAP_SIZE. A member that pauses for too long drops out of the quorum.'
            runbook_url: docs/runbook.md#zookeepercollectsgarbage
        - alert: ZooKeeperCpuThrottled
          expr: 'rate(zk_entrypoint_cpu_throttled_periods_total{}[5m]) / rate(zk_entrypoint_cpu_periods_total{}[5m]) > 0.25'
          for: 15m
          labels: { severity: warning }
          annotations:
            summary: '{{ or $labels.pod $labels.instance }} is CPU-throttled in {{ $value | humanizePercentage }} of its CFS periods'
            description: 'Raise or remove the CPU limit. ZooKeeper needs only a CPU request.'
            action: 'Raise or remove the CPU limit. ZooKeeper needs only a CPU request.'
            runbook_url: docs/runbook.md#zookeepercputhrottled
        - alert: ZooKeeperZxidRollover
          expr: 'zk_entrypoint_zxid_used_ratio{} > 0.8 and (predict_linear(zk_entrypoint_zxid_used_ratio{}[6h], 3 * 86400) > 1 or zk_entrypoint_zxid_used_ratio{} > 0.99)'
          for: 15m
          labels: { severity: warning }
          annotations:
            summary: 'The leader {{ or $labels.pod $labels.instance }} has used {{ $value | humanizePercentage }} of the zxids of its epoch'
            description: 'Restart the leader at a quiet time. Otherwise it starts an election when the zxids run out.'
            action: 'Restart the leader at a quiet time. Otherwise it starts an election when the zxids run out.'
            runbook_url: docs/runbook.md#zookeeperzxidrollover
        - alert: ZooKeeperCertificateEnds
          expr: 'zk_entrypoint_certificate_expiry_timestamp_seconds{} - time() < 14 * 86400 unless zk_entrypoint_certificate_expiry_timestamp_seconds{} - time() > zk_entrypoint_certificate_lifetime_seconds{} / 4'
          labels: { severity: warning }
          annotations:
            summary: 'The certificate in {{ $labels.certificate }} on {{ or $labels.pod $labels.instance }} expires in {{ $value | humanizeDuration }}'
            description: 'Renew the certificate. With cert-manager, check the Certificate resource of this member.'
            action: 'Renew the certificate. With cert-manager, check the Certificate resource of this member.'
            runbook_url: docs/runbook.md#zookeepercertificateends
        - alert: ZooKeeperBackupOld
          expr: 'time() - (max by (namespace, job) (last_over_time(zk_entrypoint_backup_timestamp_seconds{}[7d])) or min by (namespace, job) (last_over_time(zk_entrypoint_backup_expected_since_timestamp_seconds{}[1d]))) > 48 * 3600'
          for: 10m
          labels: { severity: warning }
          annotations:
            summary: '{{ $labels.namespace }}/{{ $labels.job }}: no backup has succeeded for {{ $value | humanizeDuration }}'
            description: 'List the backup jobs with kubectl get jobs, then run kubectl logs and kubectl describe on the latest one.'
            action: 'List the backup jobs with kubectl get jobs, then run kubectl logs and kubectl describe on the latest one.'
            runbook_url: docs/runbook.md#zookeeperbackupold
        - alert: ZooKeeperFindings
          expr: 'sum without (severity) (zk_entrypoint_findings{severity=~"error|warning"}) > 0'
          for: 15m
          labels: { severity: info }
          annotations:
            summary: '{{ or $labels.pod $labels.instance }} has {{ $value }} error or warning findings'
            description: 'Run zk-entrypoint check in the container to see each finding and its fix. The codes are listed in docs/errors.md.'
            action: 'Run zk-entrypoint check in the container to see each finding and its fix. The codes are listed in docs/errors.md.'
            runbook_url: docs/runbook.md#zookeeperfindings
