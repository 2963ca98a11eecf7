# The image of the backup and restore jobs: kubectl and rclone. The chart and the manifests mount the script.
# Build it with scripts/build-image --target backup.
ARG BASE=docker.io/library/debian:trixie-slim
FROM ${BASE}
ARG APT_OPTIONS=
COPY tools/ /usr/local/
# Debian's older packages stand in if scripts/build-image could not stage the pinned ones.
RUN apt-get ${APT_OPTIONS} -q update \
 && apt-get -q install -y --no-install-recommends ca-certificates $([ -e /usr/local/bin/rclone ] || echo kubectl rclone) \
 && rm -rf /var/lib/apt/lists/* /var/cache/* /var/log/* \
 && useradd --uid 1000 --user-group --no-create-home --home-dir /tmp zookeeper
# OpenShift runs the pod as an arbitrary user. An empty configuration file suppresses rclone's notice about a missing one.
RUN kubectl version --client && rclone version
ENV HOME=/tmp RCLONE_CONFIG=/dev/null
ARG VERSION=0
LABEL org.opencontainers.image.title="zk-entrypoint backup job" \
      org.opencontainers.image.description="kubectl and rclone, for the backup and restore jobs of zk-entrypoint" \
      org.opencontainers.image.version="${VERSION}"
USER 1000:1000
