#!/bin/bash
# Installs the scripts and directories that manifests written for other images expect (docs/migration.md). It runs when
# the default image is built. The `plain` target does not include these files.
set -euo pipefail
scripts=/usr/local/lib/zk-entrypoint/other-images
chmod 0755 "$scripts"/* "$scripts"/first-on-path/*
link_script() { # SCRIPT PATHS...
  local script=$1 path
  for path in "${@:2}"; do
    mkdir -p "$(dirname "$path")"
    ln -s "$scripts/$script" "$path"
  done
}
bitnami=/opt/bitnami/scripts/zookeeper
link_script entrypoint /docker-entrypoint.sh /entrypoint.sh "$bitnami/entrypoint.sh"
link_script run /run.sh "$bitnami/run.sh" /etc/confluent/docker/run
link_script setup "$bitnami/setup.sh"
link_script healthcheck "$bitnami/healthcheck.sh" /bitnami/scripts/zookeeper/healthcheck.sh
link_script nc /usr/local/bin/nc
link_script cub /usr/local/bin/cub
link_script zookeeper-server-start /usr/bin/zookeeper-server-start /usr/local/bin/zookeeper-server-start.sh
link_script zookeeper-shell /usr/bin/zookeeper-shell /usr/local/bin/zookeeper-shell.sh
# These wrappers come first on PATH. Each script explains its purpose.
link_script first-on-path/probe /usr/local/bin/{zkOk.sh,zookeeper-ready,zk-live,zk-ready}
link_script first-on-path/sh /usr/local/bin/{sh,bash}

# Manifests for other images write zoo.cfg to these directories or mount volumes on them. Docker and Podman give a new
# volume the owner of its mount point, which would be root if the directory did not exist. Java does not start if the
# directory of its GC log is missing.
directories=(
  /conf /data /datalog /logs
  /opt/bitnami/zookeeper/conf /opt/bitnami/zookeeper/logs /bitnami/zookeeper
  /var/log/kafka /var/log/confluent
  /zookeeper/data /zookeeper/txns
  /opt/zookeeper-3.4.6/data /opt/zookeeper-3.4.13/data
)
mkdir -p "${directories[@]}"
chown 1000:0 "${directories[@]}"
chmod 0775 "${directories[@]}"
ln -s /opt/zookeeper/bin /opt/bitnami/zookeeper/bin
