# ZooKeeper, started and supervised by zk-entrypoint. Build it with scripts/build-image, which first stages the files
# that are copied here. There are three images:
# - `plain` contains only ZooKeeper and zk-entrypoint.
# - The default image adds the scripts and paths that manifests written for other ZooKeeper images use.
# - `root` is the default image, started as root.
ARG BASE=docker.io/library/debian:trixie-slim

# Collects the zk-entrypoint, ZooKeeper and Node.js files that scripts/build-image has prepared. COPY fails if none of
# its sources exists, so each COPY also names LICENSE. If the prepared files are missing, the build then reaches the
# helpful error below.
FROM ${BASE} AS stage
COPY LICENSE image/stag[e] /stage/
COPY LICENSE dis[t]/*.cjs dis[t]/metafile-cjs.json /dist/
RUN if ! [ -x /stage/node ] || ! [ -e /dist/start.cjs ]; then \
      echo 'The staged files are missing. Run scripts/build-image, which builds zk-entrypoint, fetches ZooKeeper and then builds this image.' >&2; exit 1; \
    fi

# Builds a Java runtime with only the modules that the ZooKeeper server and CLI use, including JMX and TLS. Monitoring
# agents need java.desktop, for java.beans, and java.net.http. Profilers need the flight recorder.
FROM ${BASE} AS java
ARG JAVA=25
ARG APT_OPTIONS=
RUN mkdir -p /usr/share/man/man1 \
 && apt-get ${APT_OPTIONS} -q update \
 && apt-get -q install -y --no-install-recommends openjdk-${JAVA}-jdk-headless binutils openssl
ARG MODULES=java.base,java.desktop,java.instrument,java.logging,java.management,java.management.rmi,java.naming,java.net.http,java.rmi,java.security.jgss,java.security.sasl,java.sql,java.xml,jdk.attach,jdk.crypto.ec,jdk.httpserver,jdk.jcmd,jdk.jfr,jdk.management,jdk.management.agent,jdk.management.jfr,jdk.naming.dns,jdk.security.auth,jdk.security.jgss,jdk.unsupported,jdk.zipfs
# snappy-java would unpack its native library into /tmp, which fails if that is mounted noexec. Netty and snappy-java
# load native libraries and Netty uses sun.misc.Unsafe, which Java would warn about at every start. --strip-debug keeps
# the separate files with debug symbols, which in Debian's Java have over 700 MB.
RUN jlink --add-modules ${MODULES} --strip-debug --no-header-files --no-man-pages --compress zip-6 --output /opt/java \
      --exclude-files='**.debuginfo,**.diz' \
      --add-options=' -Dorg.xerial.snappy.use.systemlib=true --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow' \
 && cp /usr/lib/jvm/java-${JAVA}-openjdk-*/release /opt/java/release.full \
 && dpkg-query --status openjdk-${JAVA}-jre-headless >/java.status \
 && /opt/java/bin/java -XX:SharedArchiveFile=/opt/java/lib/server/classes.jsa -Xshare:dump >/dev/null
# A temporary certificate for the ensemble of scripts/train-cache. It is not part of the final image.
COPY image/certificates.sh /tmp/certificates.sh
RUN bash /tmp/certificates.sh /certificates

# Compiles the Java extension against the ZooKeeper that it will run with.
FROM java AS extension
COPY --from=stage /stage/zookeeper /opt/zookeeper
COPY extension /source/extension
COPY scripts/build-extension /source/scripts/
COPY scripts/lib/common.sh /source/scripts/lib/
RUN bash /source/scripts/build-extension /opt/zookeeper

# libsnappy-jni provides the native library of snappy-java, on the JVM's default library path.
FROM ${BASE} AS system
ARG APT_OPTIONS=
RUN apt-get ${APT_OPTIONS} -q update \
 && apt-get -q install -y --no-install-recommends tini procps hostname libstdc++6 libatomic1 zlib1g libsnappy-jni \
 && rm -rf /var/lib/apt/lists/* /var/cache/* /var/log/* /usr/share/info /usr/share/man /usr/share/locale \
      /usr/share/bash-completion /usr/share/lintian /usr/lib/*/gconv /usr/share/i18n \
 && find /usr/share/doc -type f ! -name copyright -delete \
 && find / -xdev -perm /6000 -exec chmod ug-s {} + \
 && groupadd --gid 1000 zookeeper \
 && useradd --uid 1000 --gid 1000 --groups 0 --no-create-home --home-dir /var/lib/zookeeper --shell /bin/bash zookeeper

COPY --from=java /opt/java /opt/java
COPY --from=stage /stage/node /usr/local/bin/node
COPY --from=extension /opt/zookeeper /opt/zookeeper
COPY package.json LICENSE /usr/local/lib/zk-entrypoint/
COPY bin /usr/local/lib/zk-entrypoint/bin
COPY --from=stage /dist/*.cjs /usr/local/lib/zk-entrypoint/dist/
COPY image/bin /opt/zookeeper/bin.drop-in
COPY image/libexec /opt/zookeeper/libexec.drop-in
COPY image/finish.sh /tmp/
COPY scripts/train-cache /tmp/train-cache
COPY --from=java /certificates /tmp/certificates
COPY scripts/generate/sbom.ts package-lock.json /tmp/sbom/
COPY --from=java /java.status /tmp/sbom/
COPY --from=stage /dist/metafile-cjs.json /tmp/sbom/
COPY --from=stage /stage/licenses /usr/share/doc/zk-entrypoint

ENV PATH=/usr/local/bin:/opt/zookeeper/bin:/opt/java/bin:/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin \
    JAVA_HOME=/opt/java \
    ZK_HOME=/opt/zookeeper
RUN bash /tmp/finish.sh

# Copying the file system into one layer keeps the files deleted above out of the image. The last four variables below
# only repeat zk-entrypoint's defaults. They are set because the Kubernetes tutorial inspects them with `env`.
FROM scratch AS plain
COPY --from=system / /
ENV PATH=/usr/local/bin:/opt/zookeeper/bin:/opt/java/bin:/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin \
    JAVA_HOME=/opt/java \
    ZK_HOME=/opt/zookeeper \
    ZK_USER=zookeeper \
    ZK_DATA_DIR=/var/lib/zookeeper/data \
    ZK_DATA_LOG_DIR=/var/lib/zookeeper/log \
    ZK_LOG_DIR=/var/log/zookeeper
ARG VERSION=0
ARG ZOOKEEPER=3.9
LABEL org.opencontainers.image.title="zk-entrypoint" \
      org.opencontainers.image.description="Apache ZooKeeper, started and supervised by zk-entrypoint" \
      org.opencontainers.image.version="${VERSION}-zookeeper-${ZOOKEEPER}" \
      org.opencontainers.image.licenses="Apache-2.0"
USER 1000:1000
WORKDIR /opt/zookeeper
# Do not change this path. On an upgrade, Compose reuses an anonymous volume only if the new image declares the same
# path.
VOLUME ["/var/lib/zookeeper"]
EXPOSE 2181 2888 3888 8090
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=10s --timeout=4s --start-period=60s --retries=3 CMD ["zk-live"]
ENTRYPOINT ["tini", "--"]
CMD ["zk-entrypoint", "start"]

# Adds the compatibility scripts for manifests of other images. image/other-images/install.sh lists them.
FROM plain AS drop-in
COPY image/other-images /usr/local/lib/zk-entrypoint/other-images
USER 0
RUN bash /usr/local/lib/zk-entrypoint/other-images/install.sh
# The official ZooKeeper image sets these variables, and users' own commands rely on them. The doubled leading slash
# lets zk-entrypoint recognize the values as the image's defaults and ignore them (src/config/compat/detect.ts).
ENV ZOO_CONF_DIR=//conf \
    ZOO_DATA_DIR=//data \
    ZOO_DATA_LOG_DIR=//datalog \
    ZOO_LOG_DIR=//logs

# The `root` image is for Compose files that mount host directories. Like the official ZooKeeper image, it starts as
# root, chowns its directories and then drops privileges.
FROM drop-in AS root
USER 0:0

# The last stage is the default image.
FROM drop-in
USER 1000:1000
