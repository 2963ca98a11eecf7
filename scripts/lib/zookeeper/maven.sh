# shellcheck shell=bash disable=SC2154
# Maven as a source for scripts/fetch-zookeeper: Apache's own jars, with the libraries of its binary distribution.
# shellcheck source=scripts/lib/maven.sh
. "$repo/scripts/lib/maven.sh"

# Downloads the jars, and records their version in SOURCE. Returns 1 if Maven fails.
download_maven_jars() { # BUILD
  say "downloading Apache's jars of ZooKeeper $wanted with Maven"
  download_server_jars "$1/lib" "$wanted" && download_prometheus_provider "$1/lib" "$wanted" &&
    echo "maven $wanted" >"$1/SOURCE"
}

download_server_jars() { # DIRECTORY VERSION
  local server=org.apache.zookeeper:zookeeper:$2 libraries
  if [[ $2 = 3.4.* ]]; then
    maven_resolve "$1" "$server"
    return
  fi
  maven_copy "$work/pom" "$server::pom" || return
  mapfile -t libraries < <(list_bundled_libraries "$work/pom/zookeeper-$2.pom")
  maven_resolve "$1" --parent "org.apache.zookeeper:parent:$2" "$server" "${libraries[@]}"
}

# Lists the libraries that the server's POM leaves to its users, and that zookeeper-assembly/pom.xml adds to the binary
# distribution. Their versions are in the parent POM.
list_bundled_libraries() { # POM
  awk -F '[<>]' '
    $2 == "dependency" { group = name = classifier = isLeftOut = "" }
    $2 == "groupId" && group == "" { group = $3 }
    $2 == "artifactId" && name == "" { name = $3 }
    $2 == "classifier" { classifier = $3 }
    ($2 == "scope" && $3 == "provided") || ($2 == "optional" && $3 == "true") { isLeftOut = 1 }
    $2 == "/dependency" && isLeftOut && name !~ /^(spotbugs-annotations|jetty-client)$/ { print group ":" name "::" classifier }
  ' "$1"
}

# Some repositories lack the provider of a patch release. It uses only the server's metrics interface, which is stable
# within a series, so an earlier one stands in for it. Only 3.8 and 3.9 get the provider: that of 3.10 needs other libraries.
download_prometheus_provider() { # DIRECTORY VERSION
  local version stand_in
  case $2 in
    3.8.*) stand_in=3.8.0 ;;
    3.9.*) stand_in=3.9.4 ;;
    *) return 0 ;;
  esac
  for version in "$2" "$stand_in"; do
    if maven_copy "$1" "org.apache.zookeeper:zookeeper-prometheus-metrics:$version" io.prometheus:simpleclient{,_common,_hotspot,_servlet}:0.9.0; then
      [ "$version" = "$2" ] || say "the Maven repository lacks the Prometheus provider of $2, so this build has that of $version"
      return
    fi
    maven_lacks_artifact || return 1
  done
  return 1
}

# Completes the jars of download_maven_jars. Maven has none of Apache's scripts, so they come from Debian.
from_maven() { # BUILD
  local version suite tree=$work/tree
  read -r _ version <"$1/SOURCE"
  [ "$version" != "$pinned_version" ] || sha512_is "$pinned_jar_sum" "$1/lib/zookeeper-$version.jar" ||
    fail 65 "checksum mismatch: zookeeper-$version.jar does not match the SHA-512 in scripts/lib/common.sh: remove $cache/maven and run this again"
  case $version in
    3.4.*) suite=bullseye ;;
    3.[5-7].*) suite=bookworm ;;
    *) suite=sid ;;
  esac
  apt_open "$suite"
  rm -rf "$tree"
  apt_unpack "$tree" zookeeper
  install_scripts "$1" "$tree" "$version"
}
