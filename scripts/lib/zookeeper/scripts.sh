# shellcheck shell=bash disable=SC2154
# The bin/ and conf/ directories of a distribution that scripts/fetch-zookeeper assembles from jars.

# Copies Apache's scripts and sample configuration from Debian's package "zookeeper", which is unpacked in TREE.
install_scripts() { # BUILD TREE VERSION
  local tree=$2
  write mkdir -p "$1/bin" "$1/conf"
  write cp "$tree"/usr/share/zookeeper/bin/zk{Server,Cli,Cleanup}.sh "$1/bin/"
  zk_env "$3" >"$1/bin/zkEnv.sh"
  zk_tool org.apache.zookeeper.server.persistence.TxnLogToolkit >"$1/bin/zkTxnLogToolkit.sh"
  zk_tool org.apache.zookeeper.server.SnapshotFormatter >"$1/bin/zkSnapShotToolkit.sh"
  chmod 755 "$1"/bin/*.sh
  write cp "$tree/etc/zookeeper/conf_example/zoo.cfg" "$1/conf/zoo_sample.cfg"
  write cp "$tree/etc/zookeeper/conf_example/configuration.xsl" "$1/conf/"
  if compgen -G "$1/lib/logback-classic*.jar" >/dev/null; then
    write cp "$tree/etc/zookeeper/conf_example/logback.xml" "$1/conf/"
  else # Apache's log4j.properties sets these defaults, but Debian's expects them as -D options.
    { printf 'zookeeper.root.logger=INFO, CONSOLE\nzookeeper.log.dir=.\n' && cat "$tree/etc/zookeeper/conf_example/log4j.properties"; } >"$1/conf/log4j.properties"
  fi
}

# Prints a short equivalent of Apache's zkEnv.sh. Debian's version hard-codes /etc and /usr/share/java.
zk_env() { # VERSION
  cat <<'END'
# Sourced by the other scripts: the environment of Apache's zkEnv.sh.
ZOOBINDIR="${ZOOBINDIR:-$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)}"
if [ $# -gt 1 ] && [ "$1" = --config ]; then
  ZOOCFGDIR=$2
  shift 2
fi
ZOOCFGDIR="${ZOOCFGDIR:-$ZOOBINDIR/../conf}"
if [ -f "$ZOOCFGDIR/zookeeper-env.sh" ]; then . "$ZOOCFGDIR/zookeeper-env.sh"; fi
ZOOCFG="$ZOOCFGDIR/${ZOOCFG:-zoo.cfg}"
if [ -f "$ZOOCFGDIR/java.env" ]; then . "$ZOOCFGDIR/java.env"; fi
ZOO_LOG4J_PROP="${ZOO_LOG4J_PROP:-INFO,CONSOLE}"
if [ -n "$JAVA_HOME" ] && [ -x "$JAVA_HOME/bin/java" ]; then
  JAVA="$JAVA_HOME/bin/java"
elif command -v java >/dev/null; then
  JAVA=java
else
  echo "Error: JAVA_HOME is not set and java could not be found in PATH." >&2
  exit 1
fi
CLASSPATH="$ZOOCFGDIR:$CLASSPATH"
for i in "$ZOOBINDIR"/../lib/*.jar; do CLASSPATH="$i:$CLASSPATH"; done
END
  case $1 in
    3.4.*) cat <<'END' ;;
ZOO_LOG_DIR="${ZOO_LOG_DIR:-.}"
END
    *) cat <<'END' ;;
ZOO_LOG_DIR="${ZOO_LOG_DIR:-$ZOOBINDIR/../logs}"
export SERVER_JVMFLAGS="-Xmx${ZK_SERVER_HEAP:-1000}m $SERVER_JVMFLAGS"
export CLIENT_JVMFLAGS="-Xmx${ZK_CLIENT_HEAP:-256}m $CLIENT_JVMFLAGS"
END
  esac
}

# Prints a wrapper script for one of the Apache tools that Debian omits.
zk_tool() { # CLASS
  cat <<END
#!/usr/bin/env bash
. "\$(cd "\$(dirname "\${BASH_SOURCE[0]}")" && pwd)/zkEnv.sh"
"\$JAVA" -cp "\$CLASSPATH" \$JVMFLAGS $1 "\$@"
END
}

# Patches zkCli.sh of ZooKeeper 3.4 for Java 14 and later. The client parses InetSocketAddress.toString(), which now
# returns "host/<unresolved>:port", and cannot connect (apache/zookeeper#1509). A patched copy of that one class calls
# getHostName() instead. The jar that the server runs is not modified.
patch_client() { # BUILD
  local class=org/apache/zookeeper/client/StaticHostProvider.class copy=client-java14 jar
  jar=$(compgen -G "$1/lib/zookeeper-3*.jar")
  write mkdir -p "$1/$copy/${class%/*}"
  write unzip_member "$jar" $class "$work/class"
  # The original bytecode is: x = a.getHostName(); goto; | s = a.toString(); x = s.substring(0, s.lastIndexOf(58))
  # The patch replaces the second branch with the first.
  # shellcheck disable=SC2016 # ${} is JavaScript
  write node -e '
    const [from, to] = process.argv.slice(1), code = require("fs").readFileSync(from, "latin1");
    const old = /(\x2b\xb6(..)\x4d\xa7..)\x2b\xb6..\x4e\x2d\x03\x2d\x10\x3a\xb6..\xb6..\x4d/s;
    require("fs").writeFileSync(to, code.replace(old, "$1\x2b\xb6$2\x4d" + "\0".repeat(12)), "latin1");
  ' "$work/class" "$1/$copy/$class"
  sed -i.orig "s|-cp \"\$CLASSPATH\"|-cp \"\$ZOOBINDIR/../$copy:\$CLASSPATH\"|" "$1/bin/zkCli.sh" && rm "$1/bin/zkCli.sh.orig"
}
