#!/bin/bash
# The wrapper for all other ZooKeeper tools, which are symbolic links to this script. It reduces logging, and limits the
# heap to the memory that the server does not need, unless CLIENT_JVMFLAGS has a heap size.
. "${BASH_SOURCE[0]%/*}/own-script.sh"
heap_flags=
if [[ ${CLIENT_JVMFLAGS-} != *-Xmx* ]]; then
  heap_flags=$(zk-entrypoint plan-tool-heap "${0##*/}")
  if [ $? = 69 ]; then exit 69; fi
fi
configure_tool_jvm "$heap_flags"
exec_original "$@"
