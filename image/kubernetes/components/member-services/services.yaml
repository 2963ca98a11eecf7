# There are five, so that they still fit after a scale-up. A Service refuses connections if its pod or port does not exist.
---
apiVersion: v1
kind: Service
metadata:
  name: zk-0
  labels: { app.kubernetes.io/name: zookeeper }
spec:
  selector: { statefulset.kubernetes.io/pod-name: zk-0 }
  ports:
    - { name: client, port: 2181, targetPort: client }
    - { name: client-tls, port: 2182, targetPort: client-tls }
---
apiVersion: v1
kind: Service
metadata:
  name: zk-1
  labels: { app.kubernetes.io/name: zookeeper }
spec:
  selector: { statefulset.kubernetes.io/pod-name: zk-1 }
  ports:
    - { name: client, port: 2181, targetPort: client }
    - { name: client-tls, port: 2182, targetPort: client-tls }
---
apiVersion: v1
kind: Service
metadata:
  name: zk-2
  labels: { app.kubernetes.io/name: zookeeper }
spec:
  selector: { statefulset.kubernetes.io/pod-name: zk-2 }
  ports:
    - { name: client, port: 2181, targetPort: client }
    - { name: client-tls, port: 2182, targetPort: client-tls }
---
apiVersion: v1
kind: Service
metadata:
  name: zk-3
  labels: { app.kubernetes.io/name: zookeeper }
spec:
  selector: { statefulset.kubernetes.io/pod-name: zk-3 }
  ports:
    - { name: client, port: 2181, targetPort: client }
    - { name: client-tls, port: 2182, targetPort: client-tls }
---
apiVersion: v1
kind: Service
metadata:
  name: zk-4
  labels: { app.kubernetes.io/name: zookeeper }
spec:
  selector: { statefulset.kubernetes.io/pod-name: zk-4 }
  ports:
    - { name: client, port: 2181, targetPort: client }
    - { name: client-tls, port: 2182, targetPort: client-tls }
