# shellcheck shell=bash disable=SC2154
# Downloads jars with Maven, so that the user's mirrors and proxies apply. Source this file after common.sh, and call
# open_cache first. An artifact is GROUP:NAME:VERSION[:CLASSIFIER[:TYPE]]. The functions return 1 if Maven fails, and
# leave its output in $work/log.

# Copies artifacts and their runtime dependencies into a directory. A parent POM supplies the versions that are empty.
maven_resolve() { # DIRECTORY [--parent ARTIFACT] ARTIFACT...
  local directory=$1 parent='' artifact
  shift
  if [ "$1" = --parent ]; then parent="<parent>$(maven_coordinates "$2")<relativePath/></parent>" && shift 2; fi
  maven_download "$directory" "$parent" "$(for artifact; do echo "<dependency>$(maven_coordinates "$artifact")</dependency>"; done)"
}

# Copies artifacts into a directory, without their dependencies.
maven_copy() { # DIRECTORY ARTIFACT...
  local directory=$1 artifact
  local exclusions='<exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>'
  shift
  maven_download "$directory" '' "$(for artifact; do echo "<dependency>$(maven_coordinates "$artifact")$exclusions</dependency>"; done)"
}

# Prints the first error of the last Maven run. Of a long one, it prints only the end, which has the cause.
maven_error() { { grep -m 1 -oE '\[ERROR\].*' "$work/log" || tail -n 1 "$work/log"; } | sed -E 's/^.+(.{400})$/...\1/'; }

# Succeeds if the last Maven run failed because the repository lacks an artifact, and not because of the network.
maven_lacks_artifact() { grep -qE 'Could not find artifact|was not found in|Failure to find' "$work/log"; }

maven_coordinates() { # ARTIFACT
  local group name version classifier type
  IFS=: read -r group name version classifier type <<<"$1"
  echo "<groupId>$group</groupId><artifactId>$name</artifactId>${version:+<version>$version</version>}"
  echo "${classifier:+<classifier>$classifier</classifier>}${type:+<type>$type</type>}"
}

maven_download() { # DIRECTORY PARENT-ELEMENT DEPENDENCY-ELEMENTS
  cat >"$work/pom.xml" <<END
<project>
  <modelVersion>4.0.0</modelVersion>
  $2
  <groupId>zk-entrypoint</groupId>
  <artifactId>download</artifactId>
  <version>0</version>
  <packaging>pom</packaging>
  <dependencies>$3</dependencies>
</project>
END
  MAVEN_OPTS="-XX:TieredStopAtLevel=1 ${MAVEN_OPTS:-}" mvn --batch-mode --quiet --strict-checksums --update-snapshots \
    --file "$work/pom.xml" -Dmaven.repo.local="$cache/maven" -Daether.connector.connectTimeout=5000 \
    -Daether.connector.requestTimeout=30000 org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies \
    -DincludeScope=runtime -DoutputDirectory="$1" </dev/null >"$work/log" 2>&1 || return 1
}
