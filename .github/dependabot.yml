version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    groups:
      minor-and-patch:
        update-types: [minor, patch]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]
  - package-ecosystem: maven
    directory: /extension
    schedule:
      interval: monthly
    groups:
      maven:
        patterns: ["*"]
    ignore: # These follow the default ZooKeeper version.
      - dependency-name: org.apache.zookeeper:zookeeper
      - dependency-name: io.dropwizard.metrics:metrics-core
      - dependency-name: org.xerial.snappy:snappy-java
  - package-ecosystem: gomod
    directory: /test/comparison/clients
    schedule:
      interval: monthly
  - package-ecosystem: cargo
    directory: /test/comparison/clients/rust
    schedule:
      interval: monthly
  - package-ecosystem: docker
    directories: [/image, /image/backup, /image/own]
    schedule:
      interval: monthly
