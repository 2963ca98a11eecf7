#!/bin/sh
# The backup job and the restore job. It needs only sh and kubectl, and rclone for a remote. `npm run docs` copies it to the chart.
# It moves the files, and `zk-entrypoint backup-step` in a member decides which ones to store, delete and restore.
# Usage: job.sh backup|restore POD...
#        job.sh select|fetch POD     for `kubectl zk restore --from`: print the name or the content of RESTORE_FROM
#   REMOTE            the rclone directory of the archives, such as store:bucket/zk; without it, they are in $DIRECTORY
#   KEEP              how many archives to keep
#   SAVE, LOAD, TIDY  commands that replace the defaults: store the archive $FILE, print it again, and run after it is verified
#   RESTORE_FROM      the archive to restore: a name or "latest", optionally after a directory or an rclone directory
#   STORAGE_TIMEOUT   for how many seconds a transfer may make no progress; the default is 75, and none for SAVE, LOAD and TIDY
set -eu
# An archive has every znode, whatever its ACL. The group keeps its access, which a volume with fsGroup needs.
umask o=
location=${REMOTE:-${DIRECTORY:-/backups}}
timeout=${STORAGE_TIMEOUT:-75}

fail() { echo "error: $*" >&2 && exit 1; }

require_count() { # VARIABLE VALUE
  case $2 in '' | *[!0-9]* | 0*) fail "$1 is \"$2\"; expected a number of at least 1" ;; esac
}

## Members

# A proxy that is meant for the storage could not reach the API server's address in the cluster.
bypassed=${NO_PROXY:-${no_proxy-}}
bypassed=${bypassed:+$bypassed,}${KUBERNETES_SERVICE_HOST-}
kubectl() { env NO_PROXY="$bypassed" no_proxy="$bypassed" kubectl "$@"; }

# The watchdog kills the command if the member stalls during a backup. Such a member gets no further command.
in_pod() ( # POD COMMAND...
  pod_name=$1 && shift
  [ ! -e "$work/stalled-$pod_name" ] || exit 1
  if [ "$action" = backup ] && read -r pid _ </proc/self/stat; then echo "$pod_name $pid" >"$work/member"; fi
  code=0
  kubectl exec --quiet --stdin --container=zookeeper "$pod_name" -- "$@" || code=$?
  true >"$work/member"
  [ ! -e "$work/stalled-$pod_name" ] || cat "$work/stalled-$pod_name" >&4
  exit "$code"
)

# Succeeds if ZooKeeper in the pod serves clients, and returns 2 if kubectl cannot ask it. ZooKeeper is queried directly, because
# a pod can be Ready without a quorum. The Ready condition is checked first, because kubectl exec is slow to fail if the node is down.
is_serving() { # POD
  ready=$(kubectl get pod "$1" --ignore-not-found --output='jsonpath={.status.conditions[?(@.type=="Ready")].status}') || return 2
  [ "$ready" = True ] || return 1
  in_pod "$1" env ZK_HEALTH_PORT=0 ZK_READINESS=serving zk-entrypoint ready </dev/null >/dev/null && return
  # kubectl exits with 1 for its own errors too.
  [ -e "$work/stalled-$1" ] || in_pod "$1" true </dev/null >/dev/null 2>&1 || return 2
  return 1
}

# Runs a step in $pod. `answer` then prints its instructions of one kind.
ask() { in_pod "$pod" zk-entrypoint backup-step "$@" >"$work/answer" && grep -qx end "$work/answer"; } # STEP FLAG...
answer() { sed -n "s/^$1 //p" "$work/answer"; }                                                        # KIND

## Storage

access() { # list | sizes | heads | head NAME | write NAME | read NAME | rename NAME NEW_NAME | delete NAME
  case $location in /*) kind=local ;; *) kind=rclone ;; esac
  case $location in *[:/]) prefix=$location ;; *) prefix=$location/ ;; esac
  case $kind:$1 in
    local:list) ls -1 "$location" ;;
    local:head) head -c 32768 "$prefix$2" ;;
    local:write) write_file "$prefix$2" ;;
    local:read) cat "$prefix$2" ;;
    local:rename) mv "$prefix$2" "$prefix$3" && sync "$location" ;;
    local:delete) rm -f "$prefix$2" ;;
    # With its default retries, rclone takes minutes to report a refused connection. Exit code 3 means that the
    # directory does not exist yet.
    rclone:list) rclone lsf --files-only --retries=2 --low-level-retries=2 "$location" || [ $? = 3 ] ;;
    rclone:sizes) rclone lsf --files-only --format=ps --separator=' ' --files-from-raw="$work/wanted" --retries=1 --low-level-retries=2 "$location" ;;
    rclone:heads) rclone cat --head=32768 --max-depth=1 --files-from-raw="$work/wanted" --retries=1 --low-level-retries=2 "$location" ;;
    rclone:head) rclone cat --head=32768 --retries=1 --low-level-retries=2 "$prefix$2" ;;
    rclone:write) rclone rcat "$prefix$2" ;;
    rclone:read) rclone cat "$prefix$2" ;;
    rclone:rename) rclone moveto "$prefix$2" "$prefix$3" ;;
    rclone:delete) rclone deletefile "$prefix$2" ;;
  esac
}

# Syncs after every 16 MiB from the pipe, because one long sync at the end would look like a hung volume.
write_file() { # PATH
  true >"$1" || return
  while LC_ALL=C dd bs=65536 count=256 >>"$1" 2>"$work/dd"; do
    sync "$1" || return
    if grep -q '^0+0 records in' "$work/dd"; then return; fi
  done
  head -n 1 "$work/dd" >&2 && return 1
}

# Runs a command under the watchdog. It gets its own process, so that the shells that wait for it can still be killed
# if it hangs in the kernel.
watched() ( # DESCRIPTION COMMAND...
  echo "$1" >"$work/operation" && shift
  code=0
  ("$@") || code=$?
  true >"$work/operation"
  exit "$code"
)

storage() { watched "$1 ${2:-the files} in the storage $location" access "$@"; }

# A custom command may wait for a server without moving data, so it has a limit only if the user has set one.
hook() { watched "${STORAGE_TIMEOUT:+run the custom $1 command for the storage of $FILE}" sh -euc "$2"; } # NAME COMMAND
save() { if [ -n "${SAVE-}" ]; then hook save "$SAVE"; else storage write "$1"; fi; }
load() { if [ -n "${LOAD-}" ]; then hook load "$LOAD"; else storage read "$1"; fi; }
fail_storage() { fail "cannot $1 in the storage $location; check its address, credentials and free space"; }

# Lists the files whose names have the formats that this job writes. The job never touches any other file.
list_files() {
  storage list >"$work/listing" || fail_storage 'list the files'
  grep -E '^zk-[0-9-]{10}T[0-9]{6}Z(-[0-9a-f]{8})?\.(tar|kept|tar(\.[0-9a-z.]+)?\.partial)$' "$work/listing" | sort >"$work/names"
}

# Fetches the start of all new archives with one rclone process, which prints them in the order of their names and
# without separators. If the sizes do not add up, read_catalog fetches them one by one.
fetch_heads() {
  case $location in /*) return ;; esac
  for name in $(list_archives); do [ -e "$work/heads/$name" ] || echo "$name"; done >"$work/wanted"
  [ -s "$work/wanted" ] && storage sizes >"$work/sizes" </dev/null && storage heads >"$work/batch" </dev/null || return 0
  total=0
  LC_ALL=C sort "$work/sizes" | while read -r name size; do echo "$name $((size < 32768 ? size : 32768))"; done >"$work/lengths"
  while read -r _ length; do total=$((total + length)); done <"$work/lengths"
  [ "$total" -eq "$(wc -c <"$work/batch")" ] || return 0
  while read -r name length; do
    [ "$length" -le 0 ] || dd bs="$length" count=1 of="$work/heads/$name" <&3 2>/dev/null || rm -f "$work/heads/$name"
  done <"$work/lengths" 3<"$work/batch"
  rm "$work/batch"
}

# Describes the stored files for `backup-step`: each name, and the start of the file, where an archive has its manifest.
read_catalog() {
  list_files
  fetch_heads
  names=$(cat "$work/names")
  for name in $names; do
    file=$work/heads/$name
    case $name in *.tar) operation='head' ;; *.kept) operation='read' ;; *) operation='head' && rm -f "$file" ;; esac
    if [ -e "$file" ] || storage "$operation" "$name" >"$file" </dev/null; then
      echo "$name $(base64 <"$file" | tr -d '\n')"
    else
      # The storage may be down, or another job may just have renamed or deleted the file.
      rm -f "$file" && list_files
      grep -qxF "$name" "$work/names" || continue
      [ "$operation" = head ] || fail_storage "read $name"
      echo "$name -"
    fi
  done >"$work/catalog"
  echo end >>"$work/catalog"
}

## The watchdog

# Copies an archive between a member and the storage, and tells the watchdog for which of the two it is waiting.
relay() ( # SOURCE DESTINATION
  code=0
  while [ "$code" = 0 ]; do
    echo "$1" >"$work/awaited"
    dd bs=65536 count=64 of="$work/chunk" 2>/dev/null || code=$?
    [ -s "$work/chunk" ] || break
    echo "$2" >"$work/awaited"
    cat "$work/chunk" || code=$?
  done
  true >"$work/awaited"
  exit "$code"
)

# Prints the process ids of a process's descendants, except for the watchdog.
list_processes() { # PID
  parents=$1
  while [ -n "$parents" ]; do
    children=$(grep -lsE "^PPid:[[:space:]]*($parents)\$" /proc/[0-9]*/status | cut -d / -f 3 | grep -vx "$watchdog")
    echo "$children"
    parents=$(printf %s "$children" | tr '\n' '|')
  done
}

# Prints how many KiB the job's processes have read and written. Where the kernel does not tell, a transfer never times out.
count_kib() {
  [ -r /proc/self/io ] || case $operation in write* | read* | run*) echo "${now}000" && return ;; esac
  total=0
  for count in $(for pid in $(list_processes $$); do sed -n 's/^[rw]char: //p' "/proc/$pid/io" 2>/dev/null; done); do
    total=$((total + count / 1024))
  done
  echo "$total"
}

# Ends the job if a storage operation stops moving data, and a member's command if the member does. A limit on the total
# time would also end a large upload.
watch_progress() {
  set +e
  read -r watchdog _ </proc/self/stat || return
  IFS=. read -r started _ </proc/uptime
  previous='' last_kib=0
  while sleep 1 && kill -0 $$; do
    IFS=. read -r now _ </proc/uptime
    read -r operation <"$work/operation"
    read -r member member_pid <"$work/member"
    read -r awaited <"$work/awaited"
    if [ "$awaited" = storage ]; then member=''; fi
    limit=$timeout
    if [ -n "$member" ]; then
      operation="run $member_pid in $member"
      # Before and after a transfer, the member reads its data, which may take minutes and shows no progress here.
      [ -n "$awaited" ] || limit=$((timeout * 8))
    fi
    if [ -z "$operation" ] || [ "$operation" != "$previous" ]; then
      previous=$operation began=$now progressed=$now checked=$now
    fi
    [ $((now - checked)) -gt $((timeout / 15)) ] || continue
    checked=$now kib=$(count_kib)
    if [ $((kib - last_kib)) -gt 256 ] || [ "$kib" -lt "$last_kib" ]; then last_kib=$kib progressed=$now; fi
    # S3 renames by copying, which moves no data through this pod. While the storage responds, the copy may take as
    # long as the job has taken so far.
    case $operation in rename*)
      if [ -e "$work/responded" ]; then rm "$work/responded" && progressed=$now; fi
      if [ $((now - began)) -lt $((began - started)) ]; then { access list && touch "$work/responded"; } & fi
      ;;
    esac
    [ $((now - progressed)) -ge "$limit" ] || continue
    if [ -n "$member" ]; then
      echo "warning: giving up on $member, which has made no progress for $limit s; if it is only slow, raise STORAGE_TIMEOUT" >"$work/stalled-$member"
      # shellcheck disable=SC2046 # One argument for each process.
      kill -KILL $(list_processes "$member_pid")
      continue
    fi
    echo "$operation" >"$work/stalled"
    trap '' TERM
    # shellcheck disable=SC2046 # One argument for each process.
    set -- $(list_processes $$)
    kill -USR1 $$
    kill -KILL "$@"
    return
  done
  rm -rf "$work"
}

# The Job's podFailurePolicy does not retry after exit code 69, so that the timeouts do not add up.
fail_stalled() {
  echo "error: cannot $(cat "$work/stalled"): no progress for $timeout s; check that the storage is reachable, or raise STORAGE_TIMEOUT" >&2
  exit 69
}

## Backup

# Stores an archive of $pod as $upload. Fails if the member does not deliver one.
upload_archive() {
  echo "backing up $pod to $FILE"
  code=0
  in_pod "$pod" zk-entrypoint backup --to - </dev/null | {
    # The member reads its data before it sends the first byte, which must not count as waiting for the storage.
    dd bs=1 count=1 of="$work/first-byte" 2>/dev/null
    [ -s "$work/first-byte" ] || exit 2
    { cat "$work/first-byte" && relay member storage; } | save "$upload" || exit 1
  } || code=$?
  if [ "$code" = 1 ]; then
    [ -z "${SAVE-}" ] || fail "the custom save command could not write $FILE to its storage; no archive was deleted"
    discard_upload
    fail_storage "write $upload"
  fi
  # Read the stored archive back and verify it, to detect a failed or truncated transfer.
  [ "$code" = 0 ] && [ ! -e "$work/stalled-$pod" ] && echo "checking the stored copy"
}

discard_upload() { [ -n "${SAVE-}" ] || storage delete "$upload" 2>/dev/null || true; }

# Describes the stored files, including the upload, which `backup-step` knows by its unique name.
read_catalog_with_upload() {
  read_catalog
  [ "$upload" = partial ] || return 0
  storage head partial >"$work/heads/$unique_name" || fail_storage 'read partial'
  { echo "$unique_name $(base64 <"$work/heads/$unique_name" | tr -d '\n')" && cat "$work/catalog"; } >"$work/extended"
  mv "$work/extended" "$work/catalog"
}

# Asks whether the data of $pod continues the stored history. Fails if another member should be tried.
ask_to_store() { # STEP FLAG...
  ask "$@" <"$work/catalog" || return
  # Once a member has shown a loss, only the member on which the operator has confirmed it may be backed up.
  if [ "$1" = check ] && [ "$has_loss" = true ]; then [ -n "$(answer confirmed)" ] && return 0 || return 1; fi
  [ -n "$(answer refuse)" ] || return 0
  namespace=$(cat /var/run/secrets/kubernetes.io/serviceaccount/namespace 2>/dev/null) || true
  refusal="$(answer refuse). The job has stored and deleted no archive in $location.
If the ensemble has lost its data, reuse its old volumes if they were retained, or restore a backup (docs/recovery.md).
If its present data is what you want, confirm that with the following command.
The next run then stores the data, and keeps the existing archives for good.
  kubectl exec ${namespace:+--namespace=$namespace }--container=zookeeper $pod -- zk-entrypoint backup --confirm $(answer token)"
  if [ -n "$(answer retry)" ]; then
    echo "skipping $pod, which is behind the newest archive"
  elif [ "$1" = check ]; then
    has_loss=true
  else
    discard_upload
    fail "$refusal"
  fi
  return 1
}

# Gives the verified upload its final name.
publish() {
  if [ -n "${TIDY-}" ]; then
    hook tidy "$TIDY" || fail "the custom tidy command failed for $FILE"
  elif [ -z "${SAVE-}" ]; then
    storage rename "$upload" "$FILE" || fail_storage "rename $upload to $FILE"
    echo "stored $FILE in $location"
  fi
}

# Backs up $pod. Fails if another member should be tried. No archive is deleted before the new one has its final name.
back_up_member() {
  if [ -z "${SAVE-}" ]; then
    ask_to_store check --upload "$unique_name" || return
    if [ "$may_postpone" = true ] && [ -n "$(answer prefer)" ]; then
      echo "trying other members first, because the logs of $pod do not reach back to the newest archive"
      postponed_pods="$postponed_pods $pod"
      return 1
    fi
    for old in $(answer delete); do storage delete "$old" || true; done
  fi
  upload_archive && load "$upload" | relay storage member | ask verify || return
  taken=$(answer taken) expired=''
  if [ -z "${SAVE-}" ]; then
    read_catalog_with_upload
    ask_to_store publish --upload "$unique_name" --keep "$KEEP" || return
    if [ -n "$(answer keep)" ]; then
      answer keep | storage write "$stem.kept" || fail_storage "write $stem.kept"
      answer keep | sed 's/.*/keeping & for good/'
    fi
    [ -n "${TIDY-}" ] || FILE=$(answer name) expired=$(answer delete)
  fi
  publish
  ask record --taken "$taken" </dev/null || echo "warning: $pod did not update the backup metric" >&2
  for old in $expired; do
    storage delete "$old" || fail_storage "delete $old"
    echo "deleted $old"
  done
}

list_archives() { grep '\.tar$' "$work/names" | sort -r; }

back_up() { # POD...
  require_count KEEP "${KEEP-}"
  FILE=$(date -u +zk-%Y-%m-%dT%H%M%SZ.tar)
  export FILE
  # Jobs that share a directory often start in the same second.
  stem=${FILE%.tar}-$(od -An -N4 -tx1 /dev/urandom | tr -d ' \n')
  unique_name=$stem.tar.partial
  # A custom TIDY command expects the default SAVE to use the name "partial".
  if [ -n "${TIDY-}" ]; then upload=partial; else upload=$unique_name; fi
  if [ -z "${SAVE-}" ]; then
    echo "reading the archives in $location"
    read_catalog
  fi
  refusal='' has_loss=false postponed_pods='' unreachable_pods='' may_postpone=true
  [ $# -gt 1 ] || may_postpone=false
  for pod; do
    is_serving "$pod" || case $? in
      1) echo "skipping $pod, which is not serving" && continue ;;
      *)
        echo "skipping $pod, which cannot be reached through the API server"
        unreachable_pods="$unreachable_pods $pod" && continue
        ;;
    esac
    if back_up_member; then return; fi
  done
  may_postpone=false
  for pod in $postponed_pods; do
    if is_serving "$pod" && back_up_member; then return; fi
  done
  [ ! -s "$work/first-byte" ] || discard_upload
  [ -z "${SAVE-}" ] || location='the custom storage'
  cause=${unreachable_pods:+; kubectl could not reach$unreachable_pods through the API server, see its errors above}
  fail "${refusal:-no backup could be taken from $* and verified in $location$cause; no archive was deleted}"
}

## Restore

select_archive() {
  FILE=${RESTORE_FROM##*[:/]}
  [ "$FILE" = "$RESTORE_FROM" ] || { location=${RESTORE_FROM%"$FILE"} && LOAD=''; }
  if [ "$FILE" = latest ]; then
    [ -z "${LOAD-}" ] || fail 'with a custom load command, name the archive instead of "latest"'
    echo "reading the archives in $location"
    read_catalog
    [ -n "$(list_archives)" ] || fail "there is no archive in $location"
    ask latest <"$work/catalog" || fail "cannot select the latest archive in $location"
    FILE=$(answer restore)
  fi
  export FILE
}

# Prints RESTORE_FROM with "latest" resolved. If there is no such archive, lists those that exist.
print_selected_archive() { # POD
  pod=$1
  select_archive >&2
  if [ -z "${LOAD-}" ]; then
    list_files
    grep -qxF -e "$FILE" "$work/listing" || fail "$location has no $FILE. Its archives are:
$(list_archives)"
  fi
  printf '%s\n' "${RESTORE_FROM%"${RESTORE_FROM##*[:/]}"}$FILE"
}

fetch_archive() { # POD
  pod=$1
  select_archive >&2
  load "$FILE" || fail_storage "read $FILE"
}

# Refuses an archive name or a time that is left over from an earlier restore.
check_selection() {
  [ -z "${LOAD-}" ] || return 0
  # Credentials for a named archive need not allow a listing.
  if ! [ -e "$work/catalog" ] && ! (read_catalog) 2>/dev/null; then
    echo "warning: the storage cannot be listed, so it is not known whether $FILE is left over from an earlier restore" >&2
    return
  fi
  ask latest "--upload=$FILE" <"$work/catalog" || fail "$pod did not answer whether $FILE is outdated"
  [ -z "$(answer refuse)" ] || fail "$(answer refuse)"
}

# Errors are normal while a pod starts, but a refusal by the API server would make the job wait without an explanation.
wants_upload() { # POD
  in_pod "$1" zk-entrypoint restore-step wants-upload </dev/null 2>"$work/errors" && return
  grep -iE 'forbidden|denied the request' "$work/errors" >&2 || true
  return 1
}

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
      [ -n "$FILE" ] || { select_archive; check_selection; }
      echo "uploading $FILE to $pod"
      if { load "$FILE" | in_pod "$pod" zk-entrypoint restore-step upload; } 2>"$work/messages"; then
        cat "$work/messages"
        is_restored=true
      elif "$is_restored" && ! wants_upload "$pod"; then
        # A member stops waiting as soon as the members that already have the archive form a quorum.
        echo "$pod has stopped waiting for the archive; waiting until the ensemble serves"
      else
        cat "$work/messages" >&2
        fail "$pod did not restore $FILE"
      fi
    done
    sleep 2
  done
}

action=$1 && shift
require_count STORAGE_TIMEOUT "$timeout"
# /dev/shm is writable even if the root file system is read-only.
work=$(mktemp -d 2>/dev/null || mktemp -d /dev/shm/job.XXXXXX)
mkdir "$work/heads"
touch "$work/operation" "$work/member" "$work/awaited"
# For messages that must reach the log although the output of a command is discarded.
exec 4>&2
trap fail_stalled USR1
watch_progress >/dev/null 2>&1 4>&- &
watchdog=$!
trap 'kill "$watchdog" 2>/dev/null || true; rm -rf "$work"' EXIT
case $action in
  backup) back_up "$@" ;;
  restore) restore "$@" ;;
  select) print_selected_archive "$1" ;;
  fetch) fetch_archive "$1" ;;
  *) fail "unknown action $action" ;;
esac
