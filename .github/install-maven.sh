#!/bin/sh
# Puts the Maven that extension/pom.xml requires on the PATH of the next steps. Debian's is older.
set -eu
version=3.10.3
sha512=7d3df2acfb4fd2a6e0e2bd19509e336484cc7c205e6c26bdba4cf5656a6513ee64d97e8de0350eb484b8e905c9b4b0058b9a14086293fed788599b593a3c16ff
cd "$RUNNER_TEMP"
curl -fsSL --retry 3 -o maven.tar.gz "https://repo.maven.apache.org/maven2/org/apache/maven/apache-maven/$version/apache-maven-$version-bin.tar.gz"
echo "$sha512  maven.tar.gz" | sha512sum -c
tar -xzf maven.tar.gz
echo "$PWD/apache-maven-$version/bin" >>"$GITHUB_PATH"
