apiVersion: v2
name: zookeeper
description: Apache ZooKeeper as a StatefulSet, supervised by zk-entrypoint, which validates settings before startup, prevents split brain and explains every exit.
type: application
# A test checks that this equals the version in package.json.
version: 0.1.0
# The ZooKeeper version, which is also the tag of the image that scripts/build-image builds.
appVersion: "3.9"
kubeVersion: ">=1.27.0-0"
keywords: [zookeeper, coordination, statefulset]
# A release adds its own repository here, and also `home`, `maintainers` and the links for Artifact Hub.
sources: [https://github.com/apache/zookeeper]
annotations:
  artifacthub.io/license: Apache-2.0
