#!/bin/sh
# The backup job and the restore job. It needs only sh and kubectl, and rclone for a remote. `npm run docs` copies it to the chart.
# Usage: job.sh backup|restore POD...
#   REMOTE            the rclone directory of the archives, such as store:bucket/zk; without it, they are in $DIRECTORY
#   KEEP              how many archives to keep
#   SAVE, LOAD, TIDY  commands that replace the defaults: store the archive $FILE, print it again, and run after it is verified
#   RESTORE_FROM      the archive to restore: a name or "latest", optionally after a directory or an rclone directory
set -eu
location=${REMOTE:-${DIRECTORY:-/backups}}

fail() { echo "error: $*" >&2 && exit 1; }

in_pod() { # POD COMMAND...
  pod_name=$1 && shift
  kubectl exec --quiet --stdin --container=zookeeper "$pod_name" -- "$@"
}

# Succeeds if ZooKeeper in the pod serves clients. ZooKeeper is queried directly, because a pod can be Ready without a
# quorum. The Ready condition is checked first, because kubectl exec is slow to fail if the node is down.
is_serving() { # POD
  [ "$(kubectl get pod "$1" --ignore-not-found --output='jsonpath={.status.conditions[?(@.type=="Ready")].status}')" = True ] &&
    in_pod "$1" env ZK_HEALTH_PORT=0 ZK_READINESS=serving zk-entrypoint ready </dev/null >/dev/null
}

storage() { # list | write NAME | read NAME | rename NAME NEW_NAME | delete NAME
  case $location in /*) kind=local ;; *) kind=rclone ;; esac
  case $location in *[:/]) prefix=$location ;; *) prefix=$location/ ;; esac
  case $kind:$1 in
    local:list) ls -1 "$location" ;;
    local:write) cat >"$prefix$2" && sync "$prefix$2" ;;
    local:read) cat "$prefix$2" ;;
    local:rename) mv "$prefix$2" "$prefix$3" && sync "$location" ;;
    local:delete) rm -f "$prefix$2" ;;
    rclone:list) rclone lsf --files-only "$location" ;;
    rclone:write) rclone rcat "$prefix$2" ;;
    rclone:read) rclone cat "$prefix$2" ;;
    rclone:rename) rclone moveto "$prefix$2" "$prefix$3" ;;
    rclone:delete) rclone deletefile "$prefix$2" ;;
  esac
}

# Lists the archives whose names have the format that this job writes, newest first. The job never deletes any other
# file.
list_archives() { # [SUFFIX]
  storage list | grep -E "^zk-[0-9-]{10}T[0-9]{6}Z\\.tar${1-}\$" | sort -r
}

save() { if [ -n "${SAVE-}" ]; then sh -euc "$SAVE"; else storage write "$1"; fi; }
load() { if [ -n "${LOAD-}" ]; then sh -euc "$LOAD"; else storage read "$1"; fi; }

# Gives a verified archive its final name, and then deletes the oldest archives beyond KEEP. Because of this order, a
# failed backup never deletes an existing archive.
publish() { # PARTIAL_NAME
  storage rename "$1" "$FILE"
  echo "stored $FILE in $location"
  # The new archive is kept even if the clock was set back.
  for old in $(list_archives | grep -vxF "$FILE" | tail -n "+$KEEP"); do
    storage delete "$old"
    echo "deleted $old"
  done
}

back_up() { # POD...
  case ${KEEP-} in '' | *[!0-9]* | 0*) fail "KEEP is \"${KEEP-}\"; expected a number of at least 1" ;; esac
  FILE=$(date -u +zk-%Y-%m-%dT%H%M%SZ.tar)
  export FILE
  # Choose the temporary name of the archive. A custom TIDY command expects the default SAVE to use the name
  # "partial".
  if [ -n "${TIDY-}" ]; then partial=partial; else partial=$FILE.partial; fi
  if [ -z "${SAVE-}" ]; then
    for old in $(list_archives '\.partial'); do storage delete "$old" || true; done
  fi
  for pod; do
    is_serving "$pod" || { echo "skipping $pod, which is not serving" && continue; }
    echo "backing up $pod to $FILE"
    in_pod "$pod" zk-entrypoint backup --to - </dev/null | save "$partial" || continue
    # Read the stored archive back and verify it, to detect a failed or truncated transfer. The verification also
    # updates the metric that the alert ZooKeeperBackupOld uses.
    echo "checking the stored copy"
    load "$partial" | in_pod "$pod" zk-entrypoint backup --verify - || continue
    if [ -n "${TIDY-}" ]; then sh -euc "$TIDY"; elif [ -z "${SAVE-}" ]; then publish "$partial"; fi
    return
  done
  [ -n "${SAVE-}" ] || storage delete "$partial" 2>/dev/null || true
  fail "no backup could be taken from $*; no archive was deleted"
}

select_archive() {
  FILE=${RESTORE_FROM##*[:/]}
  [ "$FILE" = "$RESTORE_FROM" ] || { location=${RESTORE_FROM%"$FILE"} && LOAD=''; }
  if [ "$FILE" = latest ]; then
    [ -z "${LOAD-}" ] || fail 'with a custom load command, name the archive instead of "latest"'
    FILE=$(list_archives | head -n 1)
    [ -n "$FILE" ] || fail "there is no archive in $location"
  fi
  export FILE
}

wants_upload() { in_pod "$1" zk-entrypoint restore-step wants-upload </dev/null 2>/dev/null; } # POD

# Uploads the archive to the members of a new ensemble that ask for it. Members of an existing ensemble never ask, so
# the job then exits without contacting the backup storage.
restore() { # POD...
  FILE='' is_restored=false
  echo 'waiting until the ensemble serves, or until its new members ask for the archive'
  while :; do
    for pod; do
      if is_serving "$pod"; then
        if "$is_restored"; then
          echo "the ensemble serves the data of $FILE"
        else
          echo 'the ensemble exists, so nothing was restored; to replace its data, even if it is empty, use kubectl zk restore'
        fi
        return
      fi
      wants_upload "$pod" || continue
      [ -n "$FILE" ] || select_archive
      echo "uploading $FILE to $pod"
      if load "$FILE" | in_pod "$pod" zk-entrypoint restore-step upload; then
        is_restored=true
      elif "$is_restored" && ! wants_upload "$pod"; then
        # A member stops waiting as soon as the members that already have the archive form a quorum.
        echo "$pod has stopped waiting for the archive; waiting until the ensemble serves"
      else
        fail "$pod did not restore $FILE"
      fi
    done
    sleep 2
  done
}

action=$1 && shift
case $action in
  backup) back_up "$@" ;;
  restore) restore "$@" ;;
  *) fail "unknown action $action" ;;
esac
