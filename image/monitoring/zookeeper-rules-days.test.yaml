# The cases of zookeeper-rules.test.yaml that span days. Evaluating every rule each minute would make them slow.
rule_files: [zookeeper-rules.yaml]
evaluation_interval: 1h
tests:
  - name: ZooKeeperBackupOld keeps firing after the only member that had verified a backup is gone
    interval: 1h
    input_series:
      - { series: 'zk_entrypoint_backup_expected_since_timestamp_seconds{namespace="shop",job="zookeeper",pod="zk-1",instance="zk-1:8090"}', values: '-86400x200' }
      - { series: 'zk_entrypoint_backup_timestamp_seconds{namespace="shop",job="zookeeper",pod="zk-0",instance="zk-0:8090"}', values: '0x2' }
    alert_rule_test:
      - eval_time: 47h
        alertname: ZooKeeperBackupOld
        exp_alerts: []
      - eval_time: 5d
        alertname: ZooKeeperBackupOld
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, job: zookeeper }
            exp_annotations:
              summary: 'shop/zookeeper: no backup has succeeded for 5d 0h 0m 0s'
              description: 'List the backup jobs with kubectl get jobs, then run kubectl logs and kubectl describe on the latest one.'
              action: 'List the backup jobs with kubectl get jobs, then run kubectl logs and kubectl describe on the latest one.'
              runbook_url: docs/runbook.md#zookeeperbackupold
      - eval_time: 8d
        alertname: ZooKeeperBackupOld
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, job: zookeeper }
            exp_annotations:
              summary: 'shop/zookeeper: no backup has succeeded for 9d 0h 0m 0s'
              description: 'List the backup jobs with kubectl get jobs, then run kubectl logs and kubectl describe on the latest one.'
              action: 'List the backup jobs with kubectl get jobs, then run kubectl logs and kubectl describe on the latest one.'
              runbook_url: docs/runbook.md#zookeeperbackupold
