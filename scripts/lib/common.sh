# shellcheck shell=bash
# Functions that the scripts share: messages on stderr, a locked cache directory, and a private apt root that downloads
# Debian packages and verifies their signatures without changing the system. Source this file.

me=${me:-${0##*/}}
repo=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd -P)
cache=${ZK_ENTRYPOINT_CACHE:-$repo/.cache}
case $cache in /*) ;; *) cache=$PWD/$cache ;; esac
# The ZooKeeper series that the scripts use unless told otherwise. It is also the tag of the image.
default_release=3.9
# The version of that series that the demo, the tests, the image and the release use, with the SHA-512 of Apache's
# binary distribution and of the server jar in Maven Central.
# shellcheck disable=SC2034
pinned_version=3.9.7 \
  pinned_archive_sum=69ce6bf0b6df9a9ecdf080bdc15758eef97ef176a88f1408214f2327fe6e5349fedf738031977e6fc2f52cb636b45779653389a6bfda75be9c82dd3e72f24f25 \
  pinned_jar_sum=97f75e00dbff75c258baaf89c1886b9ffab8fd72197ff3393db749b2eea9ee7651ea1493b802dfbc33e150c60a5086dd2202e09389b5b48fccbc888b48b78f69
# The tested ZooKeeper versions, oldest first.
# shellcheck disable=SC2034
releases="3.4.13 3.8.0 3.8 3.9.3 $default_release 3.10"
# The conda-forge packages that the backup image contains, and that the tests use.
# shellcheck disable=SC2034
kubectl_package=kubernetes-client=1.34.3 rclone_package=rclone=1.73.3

# Prints a message on stderr, prefixed with the name of the script.
say() { printf '%s: %s\n' "$me" "$*" >&2; }
fail() { # CODE MESSAGE...
  local code=$1
  shift
  say "$*"
  # If a fallback is unavailable, the failure that made it necessary is the one to fix.
  if [ -n "${first_error:-}" ] && [ "$code" = 69 ]; then say "the first cause: $first_error" && code=${first_code:-69}; fi
  failed=1
  if [ "$code" = 64 ]; then rm -rf "${work:-}"; fi # There is nothing to resume after a usage error.
  exit "$code"
}
trap 'code=$? && [ "$code" = 0 ] || [ -n "${failed:-}" ] || say "stopped with exit code $code: run the command again to resume"' EXIT
# Handles --help by printing the comment at the top of the calling script, and exits.
help_from_comment() { # ARGUMENTS...
  case " $* " in *' -h '* | *' --help '*) ;; *) return 0 ;; esac
  awk 'NR > 1 { if (!sub(/^# ?/, "")) exit; print }' "$0"
  exit
}
# Succeeds if the command is installed.
have() { command -v "$1" >/dev/null 2>&1; }
# Names all commands that are missing.
require_tools() { # COMMAND...
  local tool missing=''
  for tool; do have "$tool" || missing+=" $tool"; done
  [ -z "$missing" ] || fail 69 "these commands are not installed:$missing; install them with your package manager"
}
require_linux() {
  [ "$(uname -s)" = Linux ] ||
    fail 69 "this script needs Linux, but runs on $(uname -s): use a Linux container, a virtual machine or WSL 2"
}

# Prints the version and the build of a directory from scripts/fetch-zookeeper.
describe_zookeeper() { # ZK_HOME
  local source version
  read -r source version 2>/dev/null <"$1/SOURCE" || source=''
  case $source in
    apache) echo "ZooKeeper $version (Apache's binary distribution)" ;;
    maven) echo "ZooKeeper $version (Apache's jars from Maven)" ;;
    debian) echo "ZooKeeper $version (Debian's build)" ;;
    *) echo "ZooKeeper in $1" ;;
  esac
}

# Checks that the cache is writable, and locks it. Sets $work to a directory that survives an interruption, so that the
# next run can resume.
open_cache() { # NAME MEGABYTES
  local free help='set ZK_ENTRYPOINT_CACHE to a writable directory'
  mkdir -p "$cache" 2>/dev/null || fail 73 "cannot write to $cache: $help"
  [ -w "$cache" ] || fail 73 "cannot write to $cache: $help"
  if have flock; then
    { exec 9>"$cache/.lock"; } 2>/dev/null || fail 73 "cannot write to $cache/.lock: $help"
    flock -n 9 || { say 'waiting for another run that has locked the cache' && flock 9; }
  fi
  work=$cache/.work-$1
  mkdir -p "$work" 2>/dev/null || fail 73 "cannot write to $work: $help"
  free=$(df -Pk "$cache" | awk 'END { print int($4 / 1024) }')
  [ "$free" -ge "$2" ] || fail 73 "the disk is full: $2 MB are needed in $cache and $free MB are free"
}

# Runs a command that only writes to the cache, and reports a failure as a disk problem.
write() {
  local reason
  "$@" >>"$work/log" 2>&1 && return
  reason=$(tail -n 1 "$work/log" 2>/dev/null) || true
  fail 73 "cannot write to $cache (is the disk full?): $1 failed${reason:+: $reason}"
}

# Moves a finished directory into the cache with one rename, so that no run sees it half written. If the
# target already exists, it came from another download source and is replaced.
publish() { # FROM TO
  if [ -e "$2" ]; then write mv "$2" "$work/old"; fi
  write mv "$1" "$2"
  rm -rf "$work"
}

# Prints the URL of the Debian mirror in this machine's apt sources.
debian_mirror() {
  if [ -n "${ZK_ENTRYPOINT_DEBIAN_MIRROR:-}" ]; then
    echo "$ZK_ENTRYPOINT_DEBIAN_MIRROR"
    return
  fi
  { cat /etc/apt/sources.list /etc/apt/sources.list.d/*.list /etc/apt/sources.list.d/*.sources 2>/dev/null || true; } |
    sed -nE 's/^deb[[:space:]]+(\[[^]]*\][[:space:]]+)?([^[:space:]]+).*/\2/p; s/^URIs:[[:space:]]*([^[:space:]]+).*/\1/p' |
    awk 'tolower($0) ~ /security/ { next } /\/debian\/?$/ { print; found = 1; exit } /debian/ && !other { other = $0 } END { if (!found && other) print other }'
}

# Creates a private apt root in $work/apt for the given suites. It inherits only the system's download settings
# (proxies, certificates, Check-Valid-Until), and no hooks, pins or trust settings.
apt_open() { # SUITE...
  local mirror suite keyring=${ZK_ENTRYPOINT_DEBIAN_KEYRING:-/usr/share/keyrings/debian-archive-keyring.gpg} tool
  [ "$(uname -s)" = Linux ] || fail 69 "Debian packages can be unpacked on Linux only: use another source, or run this on Linux"
  for tool in dpkg-deb apt-get; do
    have "$tool" || fail 69 "$tool is not installed and the Apache archive was not used: run this on Debian or Ubuntu, or where the Apache archive can be reached"
  done
  mirror=$(debian_mirror)
  [ -n "$mirror" ] || fail 69 "no Debian mirror in /etc/apt: set ZK_ENTRYPOINT_DEBIAN_MIRROR to one (http://HOST/debian)"
  [ -r "$keyring" ] || fail 69 "$keyring does not exist: install debian-archive-keyring or set ZK_ENTRYPOINT_DEBIAN_KEYRING"
  write mkdir -p "$work"/apt/{lists,archives}/partial "$work/debs"
  write touch "$work/apt/status"
  for suite; do echo "deb [signed-by=$keyring] $mirror $suite main"; done >"$work/apt/sources.list"
  {
    apt-config dump | grep '^Acquire::' | grep -vE '^Acquire::(IndexTargets|Changelogs|Languages|GzipIndexes)|Insecure|Weak'
    printf 'Dir::%s;\n' 'Etc::main "/dev/null"' 'Etc::parts "/dev/null"' 'Etc::sourceparts "/dev/null"' \
      'Etc::preferences "/dev/null"' 'Etc::preferencesparts "/dev/null"' \
      "Etc::sourcelist \"$work/apt/sources.list\"" "State \"$work/apt\"" "State::status \"$work/apt/status\"" \
      "Cache \"$work/apt\"" 'Cache::pkgcache ""' 'Cache::srcpkgcache ""'
    printf 'Acquire::%s;\n' 'Languages "none"' 'GzipIndexes "true"' 'Retries "2"' 'AllowInsecureRepositories "false"' \
      'AllowDowngradeToInsecureRepositories "false"' 'AllowWeakRepositories "false"'
    if [ -n "${ZK_ENTRYPOINT_DEBIAN_FROZEN:-}" ]; then echo 'Acquire::Check-Valid-Until "false";'; fi
    if [ "$(id -u)" = 0 ]; then echo 'APT::Sandbox::User "root";'; fi
  } >"$work/apt/apt.conf"
  export APT_CONFIG=$work/apt/apt.conf
  say "reading the package lists of Debian $*"
  apt_get -o APT::Update::Error-Mode=any update
}

apt_get() {
  : >"$work/log"
  (cd "$work/debs" && apt-get -q "$@") </dev/null >"$work/log" 2>&1 || apt_failed
}

apt_failed() { # Summarizes apt's error in one line, and exits.
  local reason
  reason=$(grep -m 1 '^E:' "$work/log" || tail -n 1 "$work/log")
  case $(cat "$work/log") in
    *'No space left'*) fail 73 "the disk is full: free some space in $cache and run this again" ;;
    *'is expired'*) fail 69 "the Debian mirror's package list is out of date: set ZK_ENTRYPOINT_DEBIAN_MIRROR to another mirror, or set ZK_ENTRYPOINT_DEBIAN_FROZEN=1 if this one is a frozen snapshot" ;;
    *NO_PUBKEY* | *'not signed'* | *'GPG error'*) fail 65 "the Debian mirror's signature does not match a key in ${ZK_ENTRYPOINT_DEBIAN_KEYRING:-/usr/share/keyrings/debian-archive-keyring.gpg}: update debian-archive-keyring ($reason)" ;;
    *'Hash Sum mismatch'*) fail 65 "a download from the Debian mirror has the wrong checksum: run this again ($reason)" ;;
    *) fail 69 "the Debian mirror failed: check the network or set ZK_ENTRYPOINT_DEBIAN_MIRROR ($reason)" ;;
  esac
}

# Downloads a file, resuming a partial download. It makes up to four attempts if the server is busy or the transfer
# breaks off, but only one if the server is unreachable. Returns curl's exit code, and sets $http_status and $download_error.
download() { # URL FILE
  local attempt code result reporter
  download_error=''
  for attempt in 1 2 3 4; do
    code=0
    report_progress "$2" >/dev/null 9>&- &
    reporter=$!
    result=$(curl -fsSL --connect-timeout 15 --speed-limit 1000 --speed-time "${ZK_ENTRYPOINT_STALL_SECONDS:-30}" \
      -w '%{http_code} %{size_request}' -C - -o "$2" "$1" 2>"$work/log") || code=$?
    # SIGKILL, because a subshell that has only just started could still run the EXIT trap.
    { kill -KILL "$reporter" && wait "$reporter"; } 2>/dev/null || true
    http_status=${result% *}
    [ "$code" != 0 ] || return 0
    download_error=${download_error:-$(head -n 1 "$work/log")}
    case $code:$http_status in
      23:*) fail 73 "cannot write $2: the disk is full" ;;
      33:* | 22:416) rm -f "$2" ;; # The server cannot resume, so start over.
      16:* | 18:* | 28:* | 52:* | 55:* | 56:200 | 56:206 | 92:* | 22:408 | 22:429 | 22:5??)
        [[ $attempt != 4 && ${result#* } != 0 ]] || break
        say "trying again in $((attempt * attempt)) s: $(head -n 1 "$work/log")"
        sleep $((attempt * attempt))
        ;;
      *) break ;;
    esac
  done
  return "$code"
}

# Prints the size of a growing file every five seconds. Unlike curl's progress bar, that also suits a log.
report_progress() { # FILE
  while sleep 5 2>/dev/null && kill -0 $$ 2>/dev/null; do
    if [ -s "$1" ]; then say "${1##*/}: $(($(wc -c <"$1") / 1024)) KiB so far"; else say 'waiting for the server'; fi
  done
}

# Downloads an npm package to $work/package.tgz. Its checksum is pinned, because its contents are executed.
npm_download() { # PACKAGE@VERSION SHA512 ALTERNATIVE
  local tgz=$work/package.tgz
  if sha512_is "$2" "$tgz"; then return; fi
  have npm && have node || fail 69 "npm and node are needed to download $1: $3"
  say "downloading $1"
  rm -f "$work"/*.tgz
  (cd "$work" && npm pack --silent "$1" >log 2>&1) || fail 69 "npm cannot download $1: check the network, or $3 ($(tail -n 1 "$work/log"))"
  write mv "$work"/*.tgz "$tgz"
  sha512_is "$2" "$tgz" || fail 65 "checksum mismatch: $1 does not match its pinned SHA-512; run this again, or $3"
}
sha512_is() { # SUM FILE
  [ -f "$2" ] && [ "$(if have sha512sum; then sha512sum "$2"; else shasum -a 512 "$2"; fi | cut -d' ' -f1)" = "$1" ]
}

# Extracts one file from a zip archive. It uses Node.js, because a minimal Debian has no unzip.
unzip_member() { # ARCHIVE MEMBER TARGET
  # shellcheck disable=SC2016 # The text is JavaScript.
  node --no-warnings -e '
const [archive, member, target] = process.argv.slice(1);
const zip = new zlib.ZipBuffer(fs.readFileSync(archive));
if (zip.has(member)) fs.writeFileSync(target, zip.get(member).contentSync());
else console.error(`${archive} does not contain ${member}`), process.exit(1);
' "$@"
}

# Downloads Debian packages (NAME or NAME/SUITE) and unpacks them into one tree. apt provides the URLs and signed
# checksums. curl downloads the files, because `apt-get download` cannot resume. apt-get is the fallback if curl is
# missing or cannot use the source (an apt proxy, a password, a mirror+file: list).
apt_unpack() { # TREE PACKAGE...
  local tree=$1 uri file sum code deb
  shift
  say "downloading $# Debian packages"
  write mkdir -p "$tree" "$work/empty"
  (cd "$work/empty" && apt-get -q download --print-uris "$@") >"$work/plan" 2>"$work/log" </dev/null || apt_failed
  while read -r uri file _ sum; do
    uri=${uri//\'/} deb=$work/debs/$file sum="${sum#SHA256:}  $work/debs/$file"
    if ! sha256sum --status -c - <<<"$sum" 2>/dev/null; then
      code=1
      case $uri in http:* | https:*) if have curl; then code=0 && download "$uri" "$deb" || code=$?; fi ;; esac
      case $code in
        0) ;;
        18 | 28 | 52 | 56 | 92) fail 69 "the download of $file was interrupted: run the command again to resume ($(tail -n 1 "$work/log"))" ;;
        *) rm -f "$deb" && apt_get download "$(sed -E 's/_.*//' <<<"$file")=$(sed -E 's/^[^_]*_(.*)_.*/\1/; s/%3a/:/g' <<<"$file")" ;;
      esac
      if ! sha256sum --status -c - <<<"$sum" 2>/dev/null; then
        rm -f "$deb"
        fail 65 "checksum mismatch: $file does not match the signed package list of the Debian mirror; run this again"
      fi
    fi
    write dpkg-deb -x "$deb" "$tree"
  done <"$work/plan"
}
