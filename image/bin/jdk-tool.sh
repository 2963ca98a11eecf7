#!/bin/bash
# The wrapper for jcmd, jfr and the other tools of the JDK, which are symbolic links to this script. Each tool is a JVM,
# and would otherwise load the server's agents, which may print on standard output or need a port that is in use.
. "${BASH_SOURCE[0]%/*}/own-script.sh"
for name in JAVA_TOOL_OPTIONS _JAVA_OPTIONS; do keep_only_system_properties "$name"; done
exec "/opt/java/bin/${0##*/}" "$@"
