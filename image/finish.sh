#!/bin/bash
# Runs once inside the image while it is built: puts everything where the
# tutorial expects it, owned so that uid 1000 and any uid of group 0 can work,
# and makes what lets the first start be as fast as the second.
set -euo pipefail
home=/opt/zookeeper program=/usr/local/lib/zk-entrypoint

fail() {
  echo "build: $*" >&2
  exit 1
}
ls "$home"/lib/zookeeper-[0-9]*.jar >/dev/null 2>&1 ||
  fail "no lib/zookeeper-<version>.jar in the ZooKeeper that was handed in: stage one with scripts/build-image"

# ZooKeeper's own scripts give their names to ours, which hand on to them; they look for zkEnv.sh in ../libexec.
mkdir -p "$home/libexec"
ln "$home/bin/zkEnv.sh" "$home/libexec/zkEnv.sh"
for own in "$home"/bin/zk*.sh; do
  name=${own##*/}
  if [ "$name" = zkEnv.sh ]; then continue; fi
  mv "$own" "$home/libexec/"
  if [ ! -e "$home/bin.drop-in/$name" ]; then ln -s zkTool.sh "$home/bin.drop-in/$name"; fi
done
cp -P "$home"/bin.drop-in/* "$home/bin/"
cp "$home"/libexec.drop-in/* "$home/libexec/"
rm -rf "$home"/*.drop-in
chmod 0755 "$home"/bin/* "$home"/libexec/*.sh

# A shell that is PID 1 passes no signal on. As /bin/sh, bash gives its place to the last command of `a && b`; dash never does.
dpkg-divert --quiet --local --no-rename --divert /usr/bin/sh.distrib --add /usr/bin/sh
ln -sf bash /usr/bin/sh

# This Node knows the flag, so not even its first moments open its debugger on SIGUSR1.
sed -i '2s|set -- node |set -- /usr/local/bin/node --disable-sigusr1 |' "$program/bin/zk-entrypoint"
ln -s "$program/bin/zk-entrypoint" /usr/local/bin/zk-entrypoint

# Where the tutorial looks for the configuration.
mkdir -p /usr/etc/zookeeper
for name in zoo.cfg java.env; do ln -s "$home/conf/$name" "/usr/etc/zookeeper/$name"; done
if ! ls "$home"/lib/logback-classic*.jar >/dev/null 2>&1; then
  ln -s "$home/conf/log4j.properties" /usr/etc/zookeeper/log4j.properties
else
  ln -s "$home/conf/logback.xml" /usr/etc/zookeeper/logback.xml
  cat >/usr/etc/zookeeper/log4j.properties <<'END'
# Nothing reads this file. This ZooKeeper logs by logback: what is in effect stands in logback.xml in ZK_CONF_DIR, which is
# /opt/zookeeper/conf unless it is set. In log4j's words it says the following, with the level of ZK_LOG_LEVEL where that
# is set, and it leaves out what the connections of probes would add.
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

# Class-data archives of what a server loads from its start to its end, with TLS and without, and the code of the program,
# compiled. The one for TLS is made first: if the other one existed, the start would use it.
export ZK_REPLICAS=1 POD_NAME=zk-0 ZK_HEAP_SIZE=128m ZK_USER=root ZK_TERMINATION_LOG=/tmp/termination
bash /tmp/archive.sh "$home/lib/zookeeper-netty.jsa" /tmp/certificates
bash /tmp/archive.sh "$home/lib/zookeeper.jsa" -
chmod a+r "$program"/dist/*.compiled

# What is inside, for whoever has to know when one of it has a hole: CycloneDX, https://cyclonedx.org
mkdir -p /usr/share/sbom
node /tmp/sbom/sbom.ts >/usr/share/sbom/zk-entrypoint.cdx.json

rm -rf /tmp/* "$home"/conf/* /var/lib/zookeeper/data /var/lib/zookeeper/log /var/log/zookeeper/*
mkdir -p /var/lib/zookeeper/data /var/lib/zookeeper/log
# The tutorial removes a probe from bin/ as the container's user to see it fail.
chown -R 1000:0 /var/lib/zookeeper /var/log/zookeeper "$home/conf"
chown 1000:0 "$home/bin"
chmod -R g=u /var/lib/zookeeper /var/log/zookeeper "$home/conf"
chmod 0775 "$home/bin"
