# shellcheck shell=bash
# Prepares a cluster for test/e2e/cluster. Sourced, with the repository as working directory.

# The version that the upgrade test starts from and goes back to.
previous_commit=$(tail -n 1 "$(dirname "${BASH_SOURCE[0]}")/../released-commits.txt")

# Loads the image under the names that the documentation and the manifests use.
load_test_image() { # CLUSTER IMAGE
  scripts/cluster --name "$1" load "$2" registry.example/zk-entrypoint:3.9 zk-entrypoint:3.9
}

# Loads the variant without the compatibility scripts for other images, to prove that the chart does not need them.
load_plain_image() { # CLUSTER IMAGE
  scripts/cluster --name "$1" load "$2-plain" registry.example/zookeeper/zk-entrypoint:3.9
}

# Builds and loads the image of the backup job, and fetches the S3 server and Helm 3, which the tests cannot do inside the cluster's network.
load_backup_image() { # CLUSTER IMAGE
  scripts/fetch-tool rclone >/dev/null &&
    scripts/fetch-tool helm3 >/dev/null &&
    scripts/build-image --target backup --tag "$2-backup" >/dev/null &&
    scripts/cluster --name "$1" load "$2-backup" registry.example/zk-entrypoint:3.9-backup
}

# Loads the image of the previous version and exports where that version's manifests are.
load_previous_image() { # CLUSTER
  ZK_ENTRYPOINT_TEST_PREVIOUS=$(scripts/earlier-image "$previous_commit") &&
    export ZK_ENTRYPOINT_TEST_PREVIOUS &&
    scripts/cluster --name "$1" load "zk-entrypoint:$previous_commit" registry.example/zk-entrypoint:previous || return
  [ -n "${ZK_ENTRYPOINT_TEST_LONG-}" ] || return 0
  # The tests cannot download anything inside the cluster's network.
  scripts/fetch-tool zookeeper-client >/dev/null || return
  scripts/cluster --name "$1" load "zk-entrypoint:$previous_commit" "registry.example/zk-entrypoint:$previous_commit"
}
