# shellcheck shell=bash disable=SC2154
# Debian's packages as a source for scripts/fetch-zookeeper. They are unpacked, but not installed. The class path also
# gets the jars that Debian omits from it: a logging backend, netty-codec (TLS) and servlet-api (AdminServer).

# Assembles a distribution from the Debian suite that has the version. The libraries in sid may need a newer Java than
# ZooKeeper does, so only ZooKeeper and its logging come from sid, and the rest from the stable suite.
from_debian() { # BUILD
  local suite suites libs jars packages tree=$work/tree version jar found name
  case $release in
    3.4 | 3.4.13) suite=bullseye ;;
    3.8 | 3.8.0) suite=bookworm ;;
    3.9.3) suite=trixie ;;
    3.9 | 3.9.*) suite=sid ;;
    *) fail 69 "Debian has no ZooKeeper $release, only 3.4.13, 3.8.0, 3.9.3 and one later 3.9: other versions need Maven or access to Apache's servers" ;;
  esac
  libs="libcommons-cli-java libcommons-io-java libdropwizard-metrics-java libjackson2-annotations-java
    libjackson2-core-java libjackson2-databind-java libjetty9-java libnetty-java libservlet-api-java libsnappy-java"
  jars="zookeeper zookeeper-jute commons-cli commons-io metrics-core snappy-java servlet-api
    jackson-annotations jackson-core jackson-databind
    jetty9-http jetty9-io jetty9-security jetty9-server jetty9-servlet jetty9-util jetty9-util-ajax
    netty-buffer netty-codec netty-common netty-handler netty-resolver netty-transport
    netty-transport-native-epoll netty-transport-native-unix-common slf4j-api"
  suites=$suite packages="zookeeper libzookeeper-java"
  case $suite in
    bullseye) packages+=' libslf4j-java liblog4j1.2-java libjline-java' jars='zookeeper slf4j-api slf4j-log4j12 log4j-1.2 jline' ;;
    sid)
      suites='sid trixie' packages='zookeeper/sid libzookeeper-java/sid liblogback-java/sid libslf4j2-java/sid libjline3-java/trixie'
      for name in $libs; do packages+=" $name/trixie"; done
      jars+=' logback-classic logback-core jline3'
      ;;
    *) packages+=" $libs libslf4j-java liblog4j1.2-java libjline2-java" jars+=' slf4j-log4j12 log4j-1.2 jline2' ;;
  esac
  # shellcheck disable=SC2086
  apt_open $suites
  rm -rf "$tree"
  # shellcheck disable=SC2086
  apt_unpack "$tree" $packages

  write mkdir -p "$1/lib"
  for jar in $jars; do # Copy each jar under its versioned name, resolving symlinks.
    found=$(compgen -G "$tree/usr/share/java/$jar-[0-9]*.jar" || compgen -G "$tree/usr/share/java/$jar.jar") ||
      fail 65 "Debian $suite's packages have no $jar.jar any more: this script needs an update; try another --release"
    write cp -L "$(head -n 1 <<<"$found")" "$1/lib/"
  done
  version=$(basename "$1"/lib/zookeeper-3*.jar .jar)
  version=${version#zookeeper-}
  [[ $version.x = "$release".* ]] || fail 64 "Debian $suite has ZooKeeper $version now, not $release: use --release ${version%.*} or $version"
  # The manifests of Debian's jars add jars from /usr/share/java to the class path. Renaming the manifest disables it,
  # and a name of the same length keeps the zip offsets valid.
  LC_ALL=C write sed -i 's|META-INF/MANIFEST\.MF|META-INF/MANIFEST.md|g' "$1"/lib/*.jar

  # Most of the jars contain no license. Debian's copyright files refer to the texts in /usr/share/common-licenses.
  write mkdir -p "$1/licenses"
  for found in "$tree"/usr/share/doc/*/{copyright,NOTICE*}; do
    name=${found#"$tree"/usr/share/doc/}
    if [ -f "$found" ]; then write cp -L "$found" "$1/licenses/${name/\//.}"; fi
  done

  install_scripts "$1" "$tree" "$version"
  { echo "debian $version" && awk '{ print $2 }' "$work/plan" | sed 's/%3a/:/; s/\.deb$//'; } >"$1/SOURCE"
}
