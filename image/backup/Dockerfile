# The image of the backup and restore jobs: kubectl and rclone. The chart and the manifests mount the script.
# Build it with scripts/build-image --target backup.
ARG BASE=docker.io/library/debian:trixie-slim
FROM ${BASE} AS system
ARG APT_OPTIONS=
COPY tools/ /usr/local/
# Debian's older packages stand in if scripts/build-image could not stage the pinned ones. libatomic1 is for the next stage.
RUN apt-get ${APT_OPTIONS} -q update \
 && apt-get -q install -y --no-install-recommends ca-certificates libatomic1 $([ -e /usr/local/bin/rclone ] || echo kubectl rclone) \
 && rm -rf /var/lib/apt/lists/* /var/cache/* /var/log/* \
 && find / -xdev -perm /6000 -exec chmod ug-s {} + \
 && useradd --uid 1000 --user-group --no-create-home --home-dir /tmp zookeeper
RUN kubectl version --client && rclone version

# Writes the software bill of materials (SBOM) in a stage of its own, so that Node.js stays out of the image.
FROM system AS sbom
ARG VERSION=0
COPY sbom/ /tmp/sbom/
RUN mkdir /usr/share/sbom && cd /tmp/sbom \
 && if [ -e node ]; then ./node generate/sbom.ts --backup "${VERSION}" >/usr/share/sbom/zk-entrypoint.cdx.json; \
    else echo 'This image gets no SBOM. Build it with scripts/build-image --target backup.' >&2; fi

FROM system
COPY --from=sbom /usr/share/sbom /usr/share/sbom
# OpenShift runs the pod as an arbitrary user. An empty configuration file suppresses rclone's notice about a missing one.
ENV HOME=/tmp RCLONE_CONFIG=/dev/null
ARG VERSION=0
LABEL org.opencontainers.image.title="zk-entrypoint backup job" \
      org.opencontainers.image.description="kubectl and rclone, for the backup and restore jobs of zk-entrypoint" \
      org.opencontainers.image.version="${VERSION}"
USER 1000:1000
