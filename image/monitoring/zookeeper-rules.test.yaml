# Tests that each alert fires with the right text, and does not fire in normal operation.
# Run them with: promtool test rules *.test.yaml
rule_files: [zookeeper-rules.yaml]
evaluation_interval: 1m
tests:
  - name: ZooKeeperWithoutQuorum fires
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_without_quorum_seconds{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '0x10 90x20' }
    alert_rule_test:
      - eval_time: 12m
        alertname: ZooKeeperWithoutQuorum
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, severity: critical }
            exp_annotations:
              summary: 'shop/zookeeper: a member has had no quorum for 1m 30s'
              description: 'Run zk-entrypoint status on any running member to see which members are down.'
              action: 'Run zk-entrypoint status on any running member to see which members are down.'
              runbook_url: docs/runbook.md#zookeeperwithoutquorum
  - name: ZooKeeperWithoutQuorum does not fire
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_without_quorum_seconds{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '0x10 30x2 0x20' }
    alert_rule_test:
      - eval_time: 12m
        alertname: ZooKeeperWithoutQuorum
        exp_alerts: []
  - name: ZooKeeperNotOneLeader fires
    interval: 1m
    input_series:
      - { series: 'zookeeper_mode{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090",mode="leader"}', values: '1x10 0x20' }
      - { series: 'zookeeper_mode{namespace="shop",job="zookeeper",pod="zk-1",instance="zk-1:8090",mode="leader"}', values: '0x30' }
    alert_rule_test:
      - eval_time: 14m
        alertname: ZooKeeperNotOneLeader
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, severity: critical }
            exp_annotations:
              summary: 'shop/zookeeper: 0 members are the leader, instead of exactly one'
              description: 'If there is no leader, check that the pods are running and look for election errors in their logs. If there are several leaders, compare the server lists of the members.'
              action: 'If there is no leader, check that the pods are running and look for election errors in their logs. If there are several leaders, compare the server lists of the members.'
              runbook_url: docs/runbook.md#zookeepernotoneleader
  - name: ZooKeeperNotOneLeader fires if no member can be scraped
    interval: 1m
    input_series:
      - { series: 'zookeeper_mode{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090",mode="leader"}', values: '1x10 stale' }
      - { series: 'up{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '1x10 0x20' }
      - { series: 'up{namespace="shop",job="zookeeper",pod="zk-1",instance="zk-1:8090"}', values: '1x10 0x20' }
    alert_rule_test:
      - eval_time: 14m
        alertname: ZooKeeperNotOneLeader
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, severity: critical }
            exp_annotations:
              summary: 'shop/zookeeper: 0 members are the leader, instead of exactly one'
              description: 'If there is no leader, check that the pods are running and look for election errors in their logs. If there are several leaders, compare the server lists of the members.'
              action: 'If there is no leader, check that the pods are running and look for election errors in their logs. If there are several leaders, compare the server lists of the members.'
              runbook_url: docs/runbook.md#zookeepernotoneleader
  - name: ZooKeeperNotOneLeader does not fire
    interval: 1m
    input_series:
      - { series: 'zookeeper_mode{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090",mode="leader"}', values: '1x10 0x20' }
      - { series: 'zookeeper_mode{namespace="shop",job="zookeeper",pod="zk-1",instance="zk-1:8090",mode="leader"}', values: '0x10 1x20' }
      - { series: 'up{namespace="shop",job="zookeeper",pod="zk-2",instance="zk-2:8090"}', values: '1x10 0x20' }
    alert_rule_test:
      - eval_time: 14m
        alertname: ZooKeeperNotOneLeader
        exp_alerts: []
  - name: ZooKeeperRepeatedElections fires
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_repeated_elections{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '0x10 1x20' }
      - { series: 'zk_entrypoint_repeated_elections{namespace="shop",job="zookeeper",pod="zk-1",instance="zk-1:8090"}', values: '0x30' }
    alert_rule_test:
      - eval_time: 12m
        alertname: ZooKeeperRepeatedElections
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, severity: critical }
            exp_annotations:
              summary: 'shop/zookeeper: the ensemble keeps electing leaders'
              description: 'Run zk-entrypoint status, and look in the logs of the members for the reason why they leave their leader.'
              action: 'Run zk-entrypoint status, and look in the logs of the members for the reason why they leave their leader.'
              runbook_url: docs/runbook.md#zookeeperrepeatedelections
  - name: ZooKeeperRepeatedElections does not fire during a rolling restart
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_repeated_elections{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '0x10 stale _ 0x18' }
      - { series: 'zk_entrypoint_repeated_elections{namespace="shop",job="zookeeper",pod="zk-1",instance="zk-1:8090"}', values: '0x13 stale _ 0x15' }
    alert_rule_test:
      - eval_time: 16m
        alertname: ZooKeeperRepeatedElections
        exp_alerts: []
  - name: ZooKeeperDataDiffers fires for the odd member, although some comparisons have no result
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_data_differs{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '0x10 1x5 stale _ 1x15' }
      - { series: 'zk_entrypoint_data_differs{namespace="shop",job="zookeeper",pod="zk-1",instance="zk-1:8090"}', values: '0x30' }
    alert_rule_test:
      - eval_time: 25m
        alertname: ZooKeeperDataDiffers
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, pod: zk-0, instance: zk-0:8090, severity: critical }
            exp_annotations:
              summary: 'zk-0 has data that differs from that of other members'
              description: 'Run zk-entrypoint status, which names the member that differs from the majority and says how to replace its data.'
              action: 'Run zk-entrypoint status, which names the member that differs from the majority and says how to replace its data.'
              runbook_url: docs/runbook.md#zookeeperdatadiffers
  - name: ZooKeeperDataDiffers does not fire for mismatches after snapshot syncs, or after one comparison
    interval: 1m
    input_series:
      - { series: 'digest_mismatches_count{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '0+6x30' }
      - { series: 'zk_entrypoint_data_compared{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '0x30' }
      - { series: 'zk_entrypoint_data_differs{namespace="shop",job="zookeeper",pod="zk-1",instance="zk-1:8090"}', values: '0x13 1 stale' }
    alert_rule_test:
      - eval_time: 25m
        alertname: ZooKeeperDataDiffers
        exp_alerts: []
  - name: ZooKeeperDataDiffers fires
    interval: 1m
    input_series:
      - { series: 'digest_mismatches_count{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '0x10 0+3x20' }
    alert_rule_test:
      - eval_time: 25m
        alertname: ZooKeeperDataDiffers
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, pod: zk-0, instance: zk-0:8090, severity: critical }
            exp_annotations:
              summary: 'zk-0 has data that differs from that of other members'
              description: 'Run zk-entrypoint status, which names the member that differs from the majority and says how to replace its data.'
              action: 'Run zk-entrypoint status, which names the member that differs from the majority and says how to replace its data.'
              runbook_url: docs/runbook.md#zookeeperdatadiffers
  - name: ZooKeeperDataDiffers does not fire
    interval: 1m
    input_series:
      - { series: 'digest_mismatches_count{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '0x10 48x20' }
    alert_rule_test:
      - eval_time: 25m
        alertname: ZooKeeperDataDiffers
        exp_alerts: []
  - name: ZooKeeperVolumeNearlyFull fires
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_volume_free_bytes{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090",volume="data"}', values: '90x10 5x20' }
      - { series: 'zk_entrypoint_volume_size_bytes{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090",volume="data"}', values: '100x30' }
    alert_rule_test:
      - eval_time: 18m
        alertname: ZooKeeperVolumeNearlyFull
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, pod: zk-0, instance: zk-0:8090, volume: data, severity: critical }
            exp_annotations:
              summary: 'The data volume of zk-0 has 5% free space left'
              description: 'Expand the PVC. ZooKeeper stops when it cannot write to its volume.'
              action: 'Expand the PVC. ZooKeeper stops when it cannot write to its volume.'
              runbook_url: docs/runbook.md#zookeepervolumenearlyfull
  - name: ZooKeeperVolumeNearlyFull does not fire
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_volume_free_bytes{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090",volume="data"}', values: '90x10 15x20' }
      - { series: 'zk_entrypoint_volume_size_bytes{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090",volume="data"}', values: '100x30' }
    alert_rule_test:
      - eval_time: 18m
        alertname: ZooKeeperVolumeNearlyFull
        exp_alerts: []
  - name: ZooKeeperMemberDown fires
    interval: 1m
    input_series:
      - { series: 'up{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '1x10 0x20' }
    alert_rule_test:
      - eval_time: 18m
        alertname: ZooKeeperMemberDown
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, pod: zk-0, instance: zk-0:8090, severity: warning }
            exp_annotations:
              summary: 'zk-0 cannot be scraped, or its ZooKeeper JVM is not running'
              description: 'Run kubectl describe pod to see why the container exited, and kubectl logs to see what it is waiting for.'
              action: 'Run kubectl describe pod to see why the container exited, and kubectl logs to see what it is waiting for.'
              runbook_url: docs/runbook.md#zookeepermemberdown
  - name: ZooKeeperMemberDown does not fire
    interval: 1m
    input_series:
      - { series: 'up{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '1x10 0x3 1x20' }
      - { series: 'zk_entrypoint_jvm_running{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '1x30' }
    alert_rule_test:
      - eval_time: 18m
        alertname: ZooKeeperMemberDown
        exp_alerts: []
  - name: ZooKeeperQuorumAtTheEdge fires
    interval: 1m
    input_series:
      - { series: 'zookeeper_mode{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090",mode="leader"}', values: '1x30' }
      - { series: 'zookeeper_mode{namespace="shop",job="zookeeper",pod="zk-1",instance="zk-1:8090",mode="follower"}', values: '1x30' }
      - { series: 'zookeeper_mode{namespace="shop",job="zookeeper",pod="zk-2",instance="zk-2:8090",mode="follower"}', values: '1x10 0x20' }
      - { series: 'zk_entrypoint_members{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090",role="voter"}', values: '3x30' }
      # This member was removed from the ensemble. It is still running but has no vote.
      - { series: 'zookeeper_mode{namespace="shop",job="zookeeper",pod="zk-3",instance="zk-3:8090",mode="follower"}', values: '1x30' }
      - { series: 'zk_entrypoint_member_of_configuration{namespace="shop",job="zookeeper",pod="zk-3",instance="zk-3:8090"}', values: '0x30' }
    alert_rule_test:
      - eval_time: 18m
        alertname: ZooKeeperQuorumAtTheEdge
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, severity: warning }
            exp_annotations:
              summary: 'shop/zookeeper: 2 voters are serving; one more failure loses quorum'
              description: 'Bring the missing voter back up before you restart any other pod.'
              action: 'Bring the missing voter back up before you restart any other pod.'
              runbook_url: docs/runbook.md#zookeeperquorumattheedge
  - name: ZooKeeperQuorumAtTheEdge does not fire
    interval: 1m
    input_series:
      - { series: 'zookeeper_mode{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090",mode="leader"}', values: '1x30' }
      - { series: 'zookeeper_mode{namespace="shop",job="zookeeper",pod="zk-1",instance="zk-1:8090",mode="follower"}', values: '1x30' }
      - { series: 'zookeeper_mode{namespace="shop",job="zookeeper",pod="zk-2",instance="zk-2:8090",mode="follower"}', values: '1x10 0x4 1x20' }
      - { series: 'zk_entrypoint_members{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090",role="voter"}', values: '3x30' }
    alert_rule_test:
      - eval_time: 18m
        alertname: ZooKeeperQuorumAtTheEdge
        exp_alerts: []
  - name: ZooKeeperFollowersNotInSync fires
    interval: 1m
    input_series:
      - { series: 'learners{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '2x30' }
      - { series: 'synced_followers{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '2x10 1x20' }
    alert_rule_test:
      - eval_time: 18m
        alertname: ZooKeeperFollowersNotInSync
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, pod: zk-0, instance: zk-0:8090, severity: warning }
            exp_annotations:
              summary: '1 members are not in sync with zk-0'
              description: 'Run zk-entrypoint status to see which members lag, then check their disks and the network.'
              action: 'Run zk-entrypoint status to see which members lag, then check their disks and the network.'
              runbook_url: docs/runbook.md#zookeeperfollowersnotinsync
  - name: ZooKeeperFollowersNotInSync does not fire
    interval: 1m
    input_series:
      - { series: 'learners{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '2x30' }
      - { series: 'synced_followers{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '2x10 1x20' }
      - { series: 'synced_observers{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '0x10 1x20' }
    alert_rule_test:
      - eval_time: 18m
        alertname: ZooKeeperFollowersNotInSync
        exp_alerts: []
  - name: ZooKeeperMemberRemoved fires
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_member_of_configuration{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '1x10 0x30' }
    alert_rule_test:
      - eval_time: 28m
        alertname: ZooKeeperMemberRemoved
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, pod: zk-0, instance: zk-0:8090, severity: warning }
            exp_annotations:
              summary: 'zk-0 is still running, but was removed from the ensemble'
              description: 'Scale the StatefulSet down to the remaining members, or delete this pod to let it rejoin.'
              action: 'Scale the StatefulSet down to the remaining members, or delete this pod to let it rejoin.'
              runbook_url: docs/runbook.md#zookeepermemberremoved
  - name: ZooKeeperMemberRemoved does not fire
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_member_of_configuration{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '0x10 1x30' }
    alert_rule_test:
      - eval_time: 28m
        alertname: ZooKeeperMemberRemoved
        exp_alerts: []
  - name: ZooKeeperMembersNotAsWished fires if a rolling update of the server list is stuck
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_members{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090",role="voter"}', values: '3x60' }
      - { series: 'zk_entrypoint_members{namespace="shop",job="zookeeper",pod="zk-1",instance="zk-1:8090",role="voter"}', values: '3x60' }
      - { series: 'zk_entrypoint_members{namespace="shop",job="zookeeper",pod="zk-2",instance="zk-2:8090",role="voter"}', values: '3x10 5x50' }
    alert_rule_test:
      - eval_time: 45m
        alertname: ZooKeeperMembersNotAsWished
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, severity: warning }
            exp_annotations:
              summary: 'shop/zookeeper: the members disagree on the number of voters by 2'
              description: 'Run zk-entrypoint status --output wide to see the members. Finish the scaling or the rolling update, or correct the settings of the pods that differ.'
              action: 'Run zk-entrypoint status --output wide to see the members. Finish the scaling or the rolling update, or correct the settings of the pods that differ.'
              runbook_url: docs/runbook.md#zookeepermembersnotaswished
  - name: ZooKeeperMembersNotAsWished does not fire after a completed scale-up, although a pod was started with fewer replicas
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_members{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090",role="voter"}', values: '3x10 5x50' }
      - { series: 'zk_entrypoint_voters_wished{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '3x60' }
      - { series: 'zk_entrypoint_members{namespace="shop",job="zookeeper",pod="zk-1",instance="zk-1:8090",role="voter"}', values: '3x12 5x48' }
    alert_rule_test:
      - eval_time: 45m
        alertname: ZooKeeperMembersNotAsWished
        exp_alerts: []
  - name: ZooKeeperMembersNotAsWished does not fire for a removed member with an outdated configuration
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_members{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090",role="voter"}', values: '3x60' }
      - { series: 'zk_entrypoint_members{namespace="shop",job="zookeeper",pod="zk-4",instance="zk-4:8090",role="voter"}', values: '4x60' }
      - { series: 'zk_entrypoint_member_of_configuration{namespace="shop",job="zookeeper",pod="zk-4",instance="zk-4:8090"}', values: '0x60' }
    alert_rule_test:
      - eval_time: 45m
        alertname: ZooKeeperMembersNotAsWished
        exp_alerts: []
  - name: ZooKeeperRestartsOften fires
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_start_time_seconds{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '1x10 2x5 3x5 4x20' }
    alert_rule_test:
      - eval_time: 30m
        alertname: ZooKeeperRestartsOften
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, pod: zk-0, instance: zk-0:8090, severity: warning }
            exp_annotations:
              summary: 'zk-0 restarted 3 times in the last hour'
              description: 'Run kubectl logs --previous. The last lines give the cause and the fix.'
              action: 'Run kubectl logs --previous. The last lines give the cause and the fix.'
              runbook_url: docs/runbook.md#zookeeperrestartsoften
  - name: ZooKeeperRestartsOften does not fire
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_start_time_seconds{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '1x10 2x30' }
    alert_rule_test:
      - eval_time: 30m
        alertname: ZooKeeperRestartsOften
        exp_alerts: []
  - name: ZooKeeperVolumeFullSoon fires
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_volume_full_seconds{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090",volume="data"}', values: '36000x60' }
    alert_rule_test:
      - eval_time: 45m
        alertname: ZooKeeperVolumeFullSoon
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, pod: zk-0, instance: zk-0:8090, volume: data, severity: warning }
            exp_annotations:
              summary: 'The data volume of zk-0 will be full in 10h 0m 0s'
              description: 'Expand the PVC, or set ZK_PURGE_INTERVAL so that old snapshots and transaction logs are deleted.'
              action: 'Expand the PVC, or set ZK_PURGE_INTERVAL so that old snapshots and transaction logs are deleted.'
              runbook_url: docs/runbook.md#zookeepervolumefullsoon
  - name: ZooKeeperVolumeFullSoon does not fire
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_volume_full_seconds{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090",volume="data"}', values: '900000x60' }
    alert_rule_test:
      - eval_time: 45m
        alertname: ZooKeeperVolumeFullSoon
        exp_alerts: []
  - name: ZooKeeperFsyncSlow fires
    interval: 1m
    input_series:
      - { series: 'fsynctime_sum{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '0+12000x40' }
      - { series: 'fsynctime_count{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '0+60x40' }
    alert_rule_test:
      - eval_time: 25m
        alertname: ZooKeeperFsyncSlow
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, pod: zk-0, instance: zk-0:8090, severity: warning }
            exp_annotations:
              summary: 'An fsync of the transaction log on zk-0 takes 200 ms on average'
              description: 'Move the transaction log to a faster, dedicated disk. Every write waits for an fsync.'
              action: 'Move the transaction log to a faster, dedicated disk. Every write waits for an fsync.'
              runbook_url: docs/runbook.md#zookeeperfsyncslow
  - name: ZooKeeperFsyncSlow does not fire
    interval: 1m
    input_series:
      - { series: 'fsynctime_sum{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '0+300x40' }
      - { series: 'fsynctime_count{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '0+60x40' }
    alert_rule_test:
      - eval_time: 25m
        alertname: ZooKeeperFsyncSlow
        exp_alerts: []
  - name: ZooKeeperRequestsPileUp fires
    interval: 1m
    input_series:
      - { series: 'outstanding_requests{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '3x10 500x20' }
    alert_rule_test:
      - eval_time: 18m
        alertname: ZooKeeperRequestsPileUp
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, pod: zk-0, instance: zk-0:8090, severity: warning }
            exp_annotations:
              summary: '500 requests are queued on zk-0'
              description: 'Check the fsynctime metric. The usual cause is a slow disk under the transaction log.'
              action: 'Check the fsynctime metric. The usual cause is a slow disk under the transaction log.'
              runbook_url: docs/runbook.md#zookeeperrequestspileup
  - name: ZooKeeperRequestsPileUp does not fire
    interval: 1m
    input_series:
      - { series: 'outstanding_requests{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '3x10 500x3 3x20' }
    alert_rule_test:
      - eval_time: 18m
        alertname: ZooKeeperRequestsPileUp
        exp_alerts: []
  - name: ZooKeeperConnectionsRefused fires
    interval: 1m
    input_series:
      - { series: 'connection_rejected{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '0x10 40x20' }
    alert_rule_test:
      - eval_time: 14m
        alertname: ZooKeeperConnectionsRefused
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, pod: zk-0, instance: zk-0:8090, severity: warning }
            exp_annotations:
              summary: 'zk-0 is rejecting client connections because maxCnxns or maxClientCnxns is reached'
              description: 'Find the client that opens too many connections. kubectl zk top lists them by address.'
              action: 'Find the client that opens too many connections. kubectl zk top lists them by address.'
              runbook_url: docs/runbook.md#zookeeperconnectionsrefused
  - name: ZooKeeperConnectionsRefused does not fire
    interval: 1m
    input_series:
      - { series: 'connection_rejected{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '40x30' }
    alert_rule_test:
      - eval_time: 14m
        alertname: ZooKeeperConnectionsRefused
        exp_alerts: []
  - name: ZooKeeperClientsRejected fires
    interval: 1m
    input_series:
      - { series: 'tls_handshake_rejected{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '0x5 3+3x20' }
    alert_rule_test:
      - eval_time: 18m
        alertname: ZooKeeperClientsRejected
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, pod: zk-0, instance: zk-0:8090, severity: warning }
            exp_annotations:
              summary: 'zk-0 keeps rejecting TLS clients'
              description: 'Search its log for "Rejected the TLS client", which names the address, the subject and the reason.'
              action: 'Search its log for "Rejected the TLS client", which names the address, the subject and the reason.'
              runbook_url: docs/runbook.md#zookeeperclientsrejected
  - name: ZooKeeperClientsRejected does not fire
    interval: 1m
    input_series:
      - { series: 'tls_handshake_rejected{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '0x5 900 2000x20' }
    alert_rule_test:
      - eval_time: 10m
        alertname: ZooKeeperClientsRejected
        exp_alerts: []
      - eval_time: 18m
        alertname: ZooKeeperClientsRejected
        exp_alerts: []
  - name: ZooKeeperClientsTurnedAway fires
    interval: 1m
    input_series:
      - { series: 'tls_handshake_exceeded{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '0x5 3+3x20' }
    alert_rule_test:
      - eval_time: 18m
        alertname: ZooKeeperClientsTurnedAway
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, pod: zk-0, instance: zk-0:8090, severity: warning }
            exp_annotations:
              summary: 'zk-0 keeps turning TLS clients away because too many connect at once'
              description: 'Give the member more CPU, or find the client that keeps reconnecting.'
              action: 'Give the member more CPU, or find the client that keeps reconnecting.'
              runbook_url: docs/runbook.md#zookeeperclientsturnedaway
  - name: ZooKeeperClientsTurnedAway does not fire
    interval: 1m
    input_series:
      - { series: 'tls_handshake_exceeded{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '0x5 900 2000x20' }
    alert_rule_test:
      - eval_time: 10m
        alertname: ZooKeeperClientsTurnedAway
        exp_alerts: []
      - eval_time: 18m
        alertname: ZooKeeperClientsTurnedAway
        exp_alerts: []
  - name: ZooKeeperFileDescriptorsRunOut fires
    interval: 1m
    input_series:
      - { series: 'open_file_descriptor_count{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '90x10 960x20' }
      - { series: 'max_file_descriptor_count{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '1024x30' }
    alert_rule_test:
      - eval_time: 18m
        alertname: ZooKeeperFileDescriptorsRunOut
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, pod: zk-0, instance: zk-0:8090, severity: warning }
            exp_annotations:
              summary: 'zk-0 uses 93.75% of its file descriptors'
              description: 'Raise the open file limit on the node, or lower ZK_MAX_CLIENT_CNXNS. Each connection uses one file descriptor.'
              action: 'Raise the open file limit on the node, or lower ZK_MAX_CLIENT_CNXNS. Each connection uses one file descriptor.'
              runbook_url: docs/runbook.md#zookeeperfiledescriptorsrunout
  - name: ZooKeeperFileDescriptorsRunOut does not fire
    interval: 1m
    input_series:
      - { series: 'open_file_descriptor_count{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '90x30' }
      - { series: 'max_file_descriptor_count{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '1024x30' }
    alert_rule_test:
      - eval_time: 18m
        alertname: ZooKeeperFileDescriptorsRunOut
        exp_alerts: []
  - name: ZooKeeperMemoryNearLimit fires
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_memory_used_bytes{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '500x10 980x30' }
      - { series: 'zk_entrypoint_memory_limit_bytes{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '1000x40' }
    alert_rule_test:
      - eval_time: 28m
        alertname: ZooKeeperMemoryNearLimit
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, pod: zk-0, instance: zk-0:8090, severity: warning }
            exp_annotations:
              summary: 'zk-0 uses 98% of its memory limit'
              description: 'Lower ZK_HEAP_SIZE or raise the memory limit. The container is OOMKilled when it exceeds the limit.'
              action: 'Lower ZK_HEAP_SIZE or raise the memory limit. The container is OOMKilled when it exceeds the limit.'
              runbook_url: docs/runbook.md#zookeepermemorynearlimit
  - name: ZooKeeperMemoryNearLimit does not fire
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_memory_used_bytes{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '500x10 900x30' }
      - { series: 'zk_entrypoint_memory_limit_bytes{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '1000x40' }
    alert_rule_test:
      - eval_time: 28m
        alertname: ZooKeeperMemoryNearLimit
        exp_alerts: []
  - name: ZooKeeperHeapNearlyFull fires
    interval: 1m
    input_series:
      - { series: 'jvm_memory_bytes_used{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090",area="heap"}', values: '500x10 970x30' }
      - { series: 'jvm_memory_bytes_max{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090",area="heap"}', values: '1000x40' }
    alert_rule_test:
      - eval_time: 28m
        alertname: ZooKeeperHeapNearlyFull
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, pod: zk-0, instance: zk-0:8090, area: heap, severity: warning }
            exp_annotations:
              summary: 'The heap of zk-0 is 97% full, and garbage collection is not freeing it'
              description: 'Raise ZK_HEAP_SIZE and the memory limit. Check whether znode_count or watch_count is growing.'
              action: 'Raise ZK_HEAP_SIZE and the memory limit. Check whether znode_count or watch_count is growing.'
              runbook_url: docs/runbook.md#zookeeperheapnearlyfull
  - name: ZooKeeperHeapNearlyFull does not fire
    interval: 1m
    input_series:
      - { series: 'jvm_memory_bytes_used{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090",area="heap"}', values: '500x10 970x10 400x20' }
      - { series: 'jvm_memory_bytes_max{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090",area="heap"}', values: '1000x40' }
    alert_rule_test:
      - eval_time: 28m
        alertname: ZooKeeperHeapNearlyFull
        exp_alerts: []
  - name: ZooKeeperCollectsGarbage fires
    interval: 1m
    input_series:
      - { series: 'jvm_gc_collection_seconds_sum{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090",gc="Copy"}', values: '0+6x40' }
      - { series: 'jvm_gc_collection_seconds_sum{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090",gc="MarkSweepCompact"}', values: '0+6x40' }
    alert_rule_test:
      - eval_time: 25m
        alertname: ZooKeeperCollectsGarbage
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, pod: zk-0, instance: zk-0:8090, severity: warning }
            exp_annotations:
              summary: 'zk-0 spends 20% of its time on garbage collection'
              description: 'Raise ZK_HEAP_SIZE. A member that pauses for too long drops out of the quorum.'
              action: 'Raise ZK_HEAP_SIZE. A member that pauses for too long drops out of the quorum.'
              runbook_url: docs/runbook.md#zookeepercollectsgarbage
  - name: ZooKeeperCollectsGarbage does not fire
    interval: 1m
    input_series:
      - { series: 'jvm_gc_collection_seconds_sum{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090",gc="Copy"}', values: '0+1x40' }
      - { series: 'jvm_gc_collection_seconds_sum{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090",gc="MarkSweepCompact"}', values: '0+1x40' }
    alert_rule_test:
      - eval_time: 25m
        alertname: ZooKeeperCollectsGarbage
        exp_alerts: []
  - name: ZooKeeperCpuThrottled fires
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_cpu_throttled_periods_total{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '0+300x40' }
      - { series: 'zk_entrypoint_cpu_periods_total{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '0+600x40' }
    alert_rule_test:
      - eval_time: 28m
        alertname: ZooKeeperCpuThrottled
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, pod: zk-0, instance: zk-0:8090, severity: warning }
            exp_annotations:
              summary: 'zk-0 is CPU-throttled in 50% of its CFS periods'
              description: 'Raise or remove the CPU limit. ZooKeeper needs only a CPU request.'
              action: 'Raise or remove the CPU limit. ZooKeeper needs only a CPU request.'
              runbook_url: docs/runbook.md#zookeepercputhrottled
  - name: ZooKeeperCpuThrottled does not fire
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_cpu_throttled_periods_total{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '0+30x40' }
      - { series: 'zk_entrypoint_cpu_periods_total{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '0+600x40' }
    alert_rule_test:
      - eval_time: 28m
        alertname: ZooKeeperCpuThrottled
        exp_alerts: []
  - name: ZooKeeperCertificateEnds fires
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_certificate_expiry_timestamp_seconds{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090",certificate="ssl.quorum.keyStore"}', values: '864600x30' }
    alert_rule_test:
      - eval_time: 10m
        alertname: ZooKeeperCertificateEnds
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, pod: zk-0, instance: zk-0:8090, certificate: ssl.quorum.keyStore, severity: warning }
            exp_annotations:
              summary: 'The certificate in ssl.quorum.keyStore on zk-0 expires in 10d 0h 0m 0s'
              description: 'Renew the certificate. With cert-manager, check the Certificate resource of this member.'
              action: 'Renew the certificate. With cert-manager, check the Certificate resource of this member.'
              runbook_url: docs/runbook.md#zookeepercertificateends
  - name: ZooKeeperCertificateEnds does not fire
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_certificate_expiry_timestamp_seconds{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090",certificate="ssl.quorum.keyStore"}', values: '8640000x30' }
    alert_rule_test:
      - eval_time: 10m
        alertname: ZooKeeperCertificateEnds
        exp_alerts: []
  - name: ZooKeeperBackupOld fires
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_backup_timestamp_seconds{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '-178800x30' }
    alert_rule_test:
      - eval_time: 20m
        alertname: ZooKeeperBackupOld
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, job: zookeeper }
            exp_annotations:
              summary: 'shop/zookeeper: no backup has succeeded for 2d 2h 0m 0s'
              description: 'List the backup jobs with kubectl get jobs, then run kubectl logs and kubectl describe on the latest one.'
              action: 'List the backup jobs with kubectl get jobs, then run kubectl logs and kubectl describe on the latest one.'
              runbook_url: docs/runbook.md#zookeeperbackupold
  - name: ZooKeeperBackupOld fires if no backup has ever succeeded, even after a member has received a new volume
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_backup_expected_since_timestamp_seconds{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '-169200x120' }
      - { series: 'zk_entrypoint_backup_expected_since_timestamp_seconds{namespace="shop",job="zookeeper",pod="zk-1",instance="zk-1:8090"}', values: '-169200x90 5460x29' }
    alert_rule_test:
      - eval_time: 30m
        alertname: ZooKeeperBackupOld
        exp_alerts: []
      - eval_time: 2h
        alertname: ZooKeeperBackupOld
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, job: zookeeper }
            exp_annotations:
              summary: 'shop/zookeeper: no backup has succeeded for 2d 1h 0m 0s'
              description: 'List the backup jobs with kubectl get jobs, then run kubectl logs and kubectl describe on the latest one.'
              action: 'List the backup jobs with kubectl get jobs, then run kubectl logs and kubectl describe on the latest one.'
              runbook_url: docs/runbook.md#zookeeperbackupold
  - name: ZooKeeperBackupOld does not fire
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_backup_timestamp_seconds{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '-100000x30' }
    alert_rule_test:
      - eval_time: 20m
        alertname: ZooKeeperBackupOld
        exp_alerts: []
  - name: ZooKeeperFindings fires
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_findings{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090",severity="warning"}', values: '2x30' }
    alert_rule_test:
      - eval_time: 20m
        alertname: ZooKeeperFindings
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, pod: zk-0, instance: zk-0:8090, severity: info }
            exp_annotations:
              summary: 'zk-0 has 2 error or warning findings'
              description: 'Run zk-entrypoint check in the container to see each finding and its fix. The codes are listed in docs/errors.md.'
              action: 'Run zk-entrypoint check in the container to see each finding and its fix. The codes are listed in docs/errors.md.'
              runbook_url: docs/runbook.md#zookeeperfindings
  - name: ZooKeeperFindings does not fire
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_findings{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090",severity="note"}', values: '2x30' }
      - { series: 'zk_entrypoint_findings{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090",severity="warning"}', values: '0x30' }
    alert_rule_test:
      - eval_time: 20m
        alertname: ZooKeeperFindings
        exp_alerts: []
  - name: ZooKeeperWritesBlocked fires
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_writes_blocked_seconds{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '0x10 60' }
    alert_rule_test:
      - eval_time: 11m
        alertname: ZooKeeperWritesBlocked
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, severity: critical }
            exp_annotations:
              summary: 'shop/zookeeper: no write has committed for 1m 0s'
              description: 'Run zk-entrypoint status to see which voters are stalled or down.'
              action: 'Run zk-entrypoint status to see which voters are stalled or down.'
              runbook_url: docs/runbook.md#zookeeperwritesblocked
  - name: ZooKeeperWritesBlocked does not fire for a short pause
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_writes_blocked_seconds{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '0x10 12' }
    alert_rule_test:
      - eval_time: 11m
        alertname: ZooKeeperWritesBlocked
        exp_alerts: []
  - name: ZooKeeperVolumeStalled fires
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_volume_stalled_seconds{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090",volume="log"}', values: '0x10 60' }
    alert_rule_test:
      - eval_time: 11m
        alertname: ZooKeeperVolumeStalled
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, pod: zk-0, instance: zk-0:8090, volume: log, severity: critical }
            exp_annotations:
              summary: 'The log volume of zk-0 has completed no write for 1m 0s'
              description: 'Check the storage and the kernel log of the node, and stop no other member until the volume has recovered.'
              action: 'Check the storage and the kernel log of the node, and stop no other member until the volume has recovered.'
              runbook_url: docs/runbook.md#zookeepervolumestalled
  - name: ZooKeeperVolumeStalled does not fire for a short freeze
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_volume_stalled_seconds{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090",volume="log"}', values: '0x10 14' }
    alert_rule_test:
      - eval_time: 11m
        alertname: ZooKeeperVolumeStalled
        exp_alerts: []
  - name: ZooKeeperZxidRollover fires
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_zxid_used_ratio{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '0.84+0.0001x100' }
    alert_rule_test:
      - eval_time: 100m
        alertname: ZooKeeperZxidRollover
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, pod: zk-0, instance: zk-0:8090, severity: warning }
            exp_annotations:
              summary: 'The leader zk-0 has used 85% of the zxids of its epoch'
              description: 'Restart the leader at a quiet time. Otherwise it starts an election when the zxids run out.'
              action: 'Restart the leader at a quiet time. Otherwise it starts an election when the zxids run out.'
              runbook_url: docs/runbook.md#zookeeperzxidrollover
  - name: ZooKeeperZxidRollover fires just before the end, whatever the rate
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_zxid_used_ratio{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '0.999x30' }
    alert_rule_test:
      - eval_time: 30m
        alertname: ZooKeeperZxidRollover
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, pod: zk-0, instance: zk-0:8090, severity: warning }
            exp_annotations:
              summary: 'The leader zk-0 has used 99.9% of the zxids of its epoch'
              description: 'Restart the leader at a quiet time. Otherwise it starts an election when the zxids run out.'
              action: 'Restart the leader at a quiet time. Otherwise it starts an election when the zxids run out.'
              runbook_url: docs/runbook.md#zookeeperzxidrollover
  - name: ZooKeeperZxidRollover does not fire while the end is weeks away
    interval: 1m
    input_series:
      - { series: 'zk_entrypoint_zxid_used_ratio{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '0.84+0.000001x100' }
    alert_rule_test:
      - eval_time: 100m
        alertname: ZooKeeperZxidRollover
        exp_alerts: []
  - name: ZooKeeperRolloutBlocked fires
    interval: 1m
    input_series:
      - { series: 'up{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '1x60' }
      - { series: 'up{namespace="shop",job="zookeeper",pod="zk-1",instance="zk-1:8090"}', values: '1x60' }
      - { series: 'kube_statefulset_status_replicas{namespace="shop",job="kube-state-metrics",statefulset="zk"}', values: '3x60' }
      - { series: 'kube_statefulset_status_replicas_updated{namespace="shop",job="kube-state-metrics",statefulset="zk"}', values: '3x10 0 1x48' }
    alert_rule_test:
      - eval_time: 45m
        alertname: ZooKeeperRolloutBlocked
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, statefulset: zk, severity: warning }
            exp_annotations:
              summary: 'shop/zk: 2 pods have an outdated template, and none has been replaced for 30 minutes'
              description: 'Run kubectl zk status, which says whether the rollout is paused or what blocks it.'
              action: 'Run kubectl zk status, which says whether the rollout is paused or what blocks it.'
              runbook_url: docs/runbook.md#zookeeperrolloutblocked
  - name: ZooKeeperRolloutBlocked does not fire for a slow rollout, or for another application
    interval: 1m
    input_series:
      - { series: 'up{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '1x120' }
      - { series: 'kube_statefulset_status_replicas{namespace="shop",job="kube-state-metrics",statefulset="zk"}', values: '3x120' }
      - { series: 'kube_statefulset_status_replicas_updated{namespace="shop",job="kube-state-metrics",statefulset="zk"}', values: '3x10 1x24 2x24 3x59' }
      - { series: 'up{namespace="shop",job="kafka",pod="kafka-0",instance="kafka-0:9404"}', values: '1x120' }
      - { series: 'kube_statefulset_status_replicas{namespace="shop",job="kube-state-metrics",statefulset="kafka"}', values: '3x120' }
      - { series: 'kube_statefulset_status_replicas_updated{namespace="shop",job="kube-state-metrics",statefulset="kafka"}', values: '0x120' }
    alert_rule_test:
      - { eval_time: 60m, alertname: ZooKeeperRolloutBlocked, exp_alerts: [] }
      - { eval_time: 120m, alertname: ZooKeeperRolloutBlocked, exp_alerts: [] }
  - name: ZooKeeperRolloutBlocked does not fire for a dead node
    interval: 1m
    input_series:
      - { series: 'up{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '1x60' }
      - { series: 'kube_statefulset_status_replicas{namespace="shop",job="kube-state-metrics",statefulset="zk"}', values: '3x60' }
      - { series: 'kube_statefulset_status_replicas_ready{namespace="shop",job="kube-state-metrics",statefulset="zk"}', values: '2x60' }
      - { series: 'kube_statefulset_status_replicas_updated{namespace="shop",job="kube-state-metrics",statefulset="zk"}', values: '2x60' }
      - { series: 'kube_statefulset_status_current_revision{namespace="shop",job="kube-state-metrics",statefulset="zk",revision="zk-b"}', values: '1x60' }
      - { series: 'kube_statefulset_status_update_revision{namespace="shop",job="kube-state-metrics",statefulset="zk",revision="zk-b"}', values: '1x60' }
    alert_rule_test:
      - { eval_time: 45m, alertname: ZooKeeperRolloutBlocked, exp_alerts: [] }
  - name: ZooKeeperRolloutBlocked does not fire for a dead node after an OnDelete rollout, which leaves the revisions different
    interval: 1m
    input_series:
      - { series: 'up{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '1x60' }
      - { series: 'kube_statefulset_status_replicas{namespace="shop",job="kube-state-metrics",statefulset="zk"}', values: '3x60' }
      - { series: 'kube_statefulset_status_replicas_ready{namespace="shop",job="kube-state-metrics",statefulset="zk"}', values: '2x60' }
      - { series: 'kube_statefulset_status_replicas_updated{namespace="shop",job="kube-state-metrics",statefulset="zk"}', values: '2x60' }
      - { series: 'kube_statefulset_status_current_revision{namespace="shop",job="kube-state-metrics",statefulset="zk",revision="zk-a"}', values: '1x60' }
      - { series: 'kube_statefulset_status_update_revision{namespace="shop",job="kube-state-metrics",statefulset="zk",revision="zk-b"}', values: '1x60' }
      - { series: 'kube_pod_deletion_timestamp{namespace="shop",job="kube-state-metrics",pod="zk-2"}', values: '1000x60' }
    alert_rule_test:
      - { eval_time: 45m, alertname: ZooKeeperRolloutBlocked, exp_alerts: [] }
  - name: ZooKeeperRolloutBlocked fires for a rollout that a dead node blocks
    interval: 1m
    input_series:
      - { series: 'up{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '1x60' }
      - { series: 'kube_statefulset_status_replicas{namespace="shop",job="kube-state-metrics",statefulset="zk"}', values: '3x60' }
      - { series: 'kube_statefulset_status_replicas_ready{namespace="shop",job="kube-state-metrics",statefulset="zk"}', values: '2x60' }
      - { series: 'kube_statefulset_status_replicas_updated{namespace="shop",job="kube-state-metrics",statefulset="zk"}', values: '0x60' }
      - { series: 'kube_statefulset_status_current_revision{namespace="shop",job="kube-state-metrics",statefulset="zk",revision="zk-a"}', values: '1x60' }
      - { series: 'kube_statefulset_status_update_revision{namespace="shop",job="kube-state-metrics",statefulset="zk",revision="zk-b"}', values: '1x60' }
      - { series: 'kube_pod_deletion_timestamp{namespace="shop",job="kube-state-metrics",pod="zk-2"}', values: '1000x60' }
    alert_rule_test:
      - eval_time: 45m
        alertname: ZooKeeperRolloutBlocked
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, statefulset: zk, severity: warning }
            exp_annotations:
              summary: 'shop/zk: 2 pods have an outdated template, and none has been replaced for 30 minutes'
              description: 'Run kubectl zk status, which says whether the rollout is paused or what blocks it.'
              action: 'Run kubectl zk status, which says whether the rollout is paused or what blocks it.'
              runbook_url: docs/runbook.md#zookeeperrolloutblocked
  - name: ZooKeeperRolloutBlocked fires for a paused rollback to the current revision
    interval: 1m
    input_series:
      - { series: 'up{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '1x60' }
      - { series: 'kube_statefulset_status_replicas{namespace="shop",job="kube-state-metrics",statefulset="zk"}', values: '3x60' }
      - { series: 'kube_statefulset_status_replicas_ready{namespace="shop",job="kube-state-metrics",statefulset="zk"}', values: '3x60' }
      - { series: 'kube_statefulset_status_replicas_updated{namespace="shop",job="kube-state-metrics",statefulset="zk"}', values: '1x60' }
      - { series: 'kube_statefulset_status_current_revision{namespace="shop",job="kube-state-metrics",statefulset="zk",revision="zk-b"}', values: '1x60' }
      - { series: 'kube_statefulset_status_update_revision{namespace="shop",job="kube-state-metrics",statefulset="zk",revision="zk-b"}', values: '1x60' }
    alert_rule_test:
      - eval_time: 45m
        alertname: ZooKeeperRolloutBlocked
        exp_alerts:
          - exp_labels: { namespace: shop, job: zookeeper, statefulset: zk, severity: warning }
            exp_annotations:
              summary: 'shop/zk: 2 pods have an outdated template, and none has been replaced for 30 minutes'
              description: 'Run kubectl zk status, which says whether the rollout is paused or what blocks it.'
              action: 'Run kubectl zk status, which says whether the rollout is paused or what blocks it.'
              runbook_url: docs/runbook.md#zookeeperrolloutblocked
