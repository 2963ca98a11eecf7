apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: zk
spec:
  serviceName: zk-headless
  replicas: 3 # Must equal ZK_REPLICAS at bootstrap. To scale later, change only this (docs/kustomize.md).
  # Members need each other to become ready, so they start in parallel. Rolling updates still replace one pod at a time.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  selector:
    matchLabels:
      app.kubernetes.io/name: zookeeper
  template:
    metadata:
      labels:
        app.kubernetes.io/name: zookeeper
        zk-ensemble: zk # For the component own-pods.
    spec:
      # The Service zk-client would otherwise set ZK_CLIENT_PORT=tcp://… in every pod.
      enableServiceLinks: false
      automountServiceAccountToken: false
      # This must exceed ZK_STOP_WAIT + ZK_STOP_DELAY + ZK_STOP_TIMEOUT + 2 s.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: zookeeper
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: zookeeper
      containers:
        - name: zookeeper
          image: zk-entrypoint
          command: [zk-entrypoint, start]
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: POD_UID
              valueFrom: { fieldRef: { fieldPath: metadata.uid } }
          envFrom:
            - configMapRef: { name: zk-config }
            - configMapRef: { name: zk-bootstrap }
          ports:
            - { name: client, containerPort: 2181 }
            - { name: server, containerPort: 2888 }
            - { name: election, containerPort: 3888 }
            - { name: health, containerPort: 8090 }
          # Loading a large snapshot can take minutes.
          startupProbe:
            httpGet: { path: /startupz, port: 8090 }
            periodSeconds: 2
            timeoutSeconds: 3
            failureThreshold: 300
          livenessProbe:
            httpGet: { path: /livez, port: 8090 }
            periodSeconds: 10
            timeoutSeconds: 3
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: 8090 }
            periodSeconds: 5
            timeoutSeconds: 3
          # The heap is half of the memory limit, at most 2G, unless ZK_HEAP_SIZE is set.
          resources:
            requests: { cpu: 500m, memory: 1Gi }
            limits: { cpu: "2", memory: 1Gi }
          # The heap size is fixed at startup, so a new memory limit must restart the container.
          resizePolicy:
            - { resourceName: cpu, restartPolicy: NotRequired }
            - { resourceName: memory, restartPolicy: RestartContainer }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - { name: data, mountPath: /var/lib/zookeeper }
            - { name: conf, mountPath: /opt/zookeeper/conf }
            - { name: log, mountPath: /var/log/zookeeper }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: conf
          emptyDir: { sizeLimit: 1Mi }
        - name: log
          emptyDir: {}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    # The API server adds apiVersion and kind. Without them here, GitOps tools would report a permanent diff.
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 20Gi
---
# Your overrides of zk-config that apply only at bootstrap, such as ZK_RESTORE_AT. All revisions share this ConfigMap, so a
# change restarts no pod. No component uses it, because an overlay that replaces `envFrom` would lose those variables.
apiVersion: v1
kind: ConfigMap
metadata:
  name: zk-bootstrap
data: {}
