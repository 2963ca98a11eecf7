# Publishes each pod's DNS name (zk-0.zk-headless) before the pod is ready, because members must find each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: zk-headless
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: zookeeper
  ports:
    - { name: client, port: 2181, targetPort: client }
    - { name: server, port: 2888, targetPort: server }
    - { name: election, port: 3888, targetPort: election }
    # Members request each other's /status before they start ZooKeeper.
    - { name: health, port: 8090, targetPort: health }
---
# The client Service. Kubernetes would derive the variable ZK_CLIENT_PORT from its name, so the pods set
# enableServiceLinks to false.
apiVersion: v1
kind: Service
metadata:
  name: zk-client
spec:
  selector:
    app.kubernetes.io/name: zookeeper
  ports:
    - { name: client, port: 2181, targetPort: client }
