#!/bin/bash
# Completes the image at build time. It installs files at the paths that the Kubernetes tutorial expects, makes the
# directories writable for uid 1000 and for any uid in group 0, and fills the caches that speed up startup.
set -euo pipefail
home=/opt/zookeeper program=/usr/local/lib/zk-entrypoint

fail() {
  echo "build: $*" >&2
  exit 1
}
ls "$home"/lib/zookeeper-[0-9]*.jar >/dev/null 2>&1 ||
  fail "the staged ZooKeeper has no lib/zookeeper-<version>.jar; build the image with scripts/build-image"

# Move ZooKeeper's scripts to libexec/ and put wrappers with the same names in bin/. The original scripts look for
# zkEnv.sh in ../libexec.
mkdir -p "$home/libexec"
ln "$home/bin/zkEnv.sh" "$home/libexec/zkEnv.sh"
for script in "$home"/bin/zk*.sh; do
  name=${script##*/}
  if [ "$name" = zkEnv.sh ]; then continue; fi
  mv "$script" "$home/libexec/"
  if [ ! -e "$home/bin.drop-in/$name" ]; then ln -s zkTool.sh "$home/bin.drop-in/$name"; fi
done
cp -P "$home"/bin.drop-in/* "$home/bin/"
cp "$home"/libexec.drop-in/* "$home/libexec/"
rm -rf "$home"/*.drop-in
for tool in /opt/java/bin/*; do
  if [ "${tool##*/}" != java ]; then ln -s jdk-tool.sh "$home/bin/${tool##*/}"; fi
done
chmod 0755 "$home"/bin/* "$home"/libexec/*.sh

# A shell that runs as PID 1 does not forward signals. Use bash as /bin/sh, because it execs the last command of
# `a && b` and dash does not.
dpkg-divert --quiet --local --no-rename --divert /usr/bin/sh.distrib --add /usr/bin/sh
ln -sf bash /usr/bin/sh

# The bundled Node.js supports --disable-sigusr1, which keeps SIGUSR1 from opening the debugger even during startup.
sed -i '2s|set -- node |set -- /usr/local/bin/node --disable-sigusr1 |' "$program/bin/zk-entrypoint"
ln -s "$program/bin/zk-entrypoint" /usr/local/bin/zk-entrypoint

# The Kubernetes tutorial reads the configuration from /usr/etc/zookeeper.
mkdir -p /usr/etc/zookeeper
for name in zoo.cfg java.env; do ln -s "$home/conf/$name" "/usr/etc/zookeeper/$name"; done
if ! ls "$home"/lib/logback-classic*.jar >/dev/null 2>&1; then
  ln -s "$home/conf/log4j.properties" /usr/etc/zookeeper/log4j.properties
else
  ln -s "$home/conf/logback.xml" /usr/etc/zookeeper/logback.xml
  cat >/usr/etc/zookeeper/log4j.properties <<'END'
# Nothing reads this file. This ZooKeeper version uses logback, which is configured by logback.xml in ZK_CONF_DIR
# (default: /opt/zookeeper/conf). The lines below are the log4j equivalent of the defaults. The real configuration also
# applies ZK_LOG_LEVEL and suppresses the messages that probe connections cause.
zookeeper.root.logger=INFO, CONSOLE
zookeeper.console.threshold=INFO
log4j.rootLogger=${zookeeper.root.logger}
log4j.appender.CONSOLE=org.apache.log4j.ConsoleAppender
log4j.appender.CONSOLE.Threshold=${zookeeper.console.threshold}
log4j.appender.CONSOLE.layout=org.apache.log4j.PatternLayout
log4j.appender.CONSOLE.layout.ConversionPattern=%d{ISO8601} [myid:%X{myid}] - %-5p [%t:%C{1}@%L] - %m%n
END
fi

mkdir -p /var/lib/zookeeper/data /var/lib/zookeeper/log /var/log/zookeeper
rm -rf "$home/conf"
mkdir -p "$home/conf"

# This run also fills the compile cache of zk-entrypoint.
node /tmp/train-cache/main.ts zk-entrypoint /tmp/certificates
chmod a+r "$home/lib/zookeeper.aot"
chmod a+r "$program"/dist/*.compiled

# Write the software bill of materials (SBOM) for vulnerability scanners, in CycloneDX format (https://cyclonedx.org).
mkdir -p /usr/share/sbom
node /tmp/sbom/sbom.ts >/usr/share/sbom/zk-entrypoint.cdx.json

# Agents need java.desktop only for java.beans, and the symbol lists serve only to build Debian packages.
rm -f /opt/java/lib/lib{awt*,jawt,mlib_image,fontmanager,javajpeg,lcms,jsound,splashscreen}.so /var/lib/dpkg/{info/*.symbols,*-old}
rm -rf /tmp/* "$home"/conf/* /var/lib/zookeeper/data /var/lib/zookeeper/log /var/log/zookeeper/*
mkdir -p /var/lib/zookeeper/data /var/lib/zookeeper/log
# Make the data and configuration directories writable for the container user. bin/ must be writable too, because the
# Kubernetes tutorial deletes a probe script there to demonstrate a failing probe.
chown -R 1000:0 /var/lib/zookeeper /var/log/zookeeper "$home/conf"
chown 1000:0 "$home/bin"
chmod -R g=u /var/lib/zookeeper /var/log/zookeeper "$home/conf"
chmod 0775 "$home/bin"
