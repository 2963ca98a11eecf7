#!/bin/sh
# Lets Podman set memory limits inside a privileged job container. With cgroup v2, a cgroup that has processes cannot
# delegate controllers (Linux, admin-guide/cgroup-v2.rst, "No Internal Process Constraint"), so the job moves to a child.
set -eu
cd /sys/fs/cgroup
[ -f cgroup.controllers ] || exit 0 # cgroup v1
mkdir -p job
for _ in 1 2 3 4 5; do
  processes=$(cat cgroup.procs)
  # A process may exit before it is moved.
  for pid in $processes; do echo "$pid" >job/cgroup.procs || true; done 2>/dev/null
  if sed 's/[^ ][^ ]*/+&/g' cgroup.controllers >cgroup.subtree_control; then exit 0; fi
done
exit 1
