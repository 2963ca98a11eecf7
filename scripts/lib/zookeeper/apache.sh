# shellcheck shell=bash disable=SC2154,SC2034
# Apache's CDN and archive as a source for scripts/fetch-zookeeper. The CDN is fast, but has only the current versions.
# The archive has all, but throttles its users. A mirror of the archive replaces both.
apache_servers=${ZK_ENTRYPOINT_APACHE_ARCHIVE:-https://dlcdn.apache.org/zookeeper https://archive.apache.org/dist/zookeeper}

# Puts the verified tarball into .cache/downloads, which the workflows keep, and sets $tarball. If no server delivers
# it, this returns 1 and sets $apache_error and $apache_code. A wrong checksum ends the script.
download_apache_tarball() {
  local server url file=apache-zookeeper-$wanted-bin.tar.gz
  case $wanted in 3.[0-4].* | 3.5.[0-4]) file=zookeeper-$wanted.tar.gz ;; esac
  tarball=$cache/downloads/$file apache_error='' apache_code=69
  write mkdir -p "$cache/downloads"
  if [[ -f $tarball && -f $tarball.sum && -z $required_sum ]]; then
    verify_tarball "$tarball" "$tarball"
    return
  fi
  have curl || { apache_error="curl is not installed: install it to download Apache's distribution" && return 1; }
  for server in $apache_servers; do
    url=$server/zookeeper-$wanted/$file
    say "downloading $url"
    if download_checksum "$url" "$work/$file.sum" && download "$url" "$work/$file"; then
      verify_tarball "$work/$file" "$url"
      write mv "$work/$file.sum" "$work/$file" "$cache/downloads/"
      return
    fi
    say "$server: $download_error"
    [ "$http_status" = 404 ] || apache_error=${apache_error:-"cannot download $url ($download_error): run this again to resume, or set ZK_ENTRYPOINT_APACHE_ARCHIVE to a mirror"}
  done
  [ -n "$apache_error" ] || apache_code=64 apache_error="Apache's servers have no $file: check that version $wanted exists"
  return 1
}

download_checksum() { # URL FILE
  local kind
  if [ "$wanted" = "$pinned_version" ]; then echo "$pinned_archive_sum" >"$2" && return; fi
  for kind in 512 256 1; do # The oldest versions have no SHA-512 file.
    rm -f "$work/published"
    if download "$1.sha$kind" "$work/published"; then
      tr -d '[:space:]' <"$work/published" | grep -oiE "[0-9a-f]{$((kind == 1 ? 40 : kind / 4))}" | sed -n 1p | tr A-F a-f >"$2" && return
      download_error="its .sha$kind file has no checksum"
    fi
    [ "$http_status" = 404 ] || break
  done
  return 1
}

verify_tarball() { # FILE ORIGIN
  local sum reference='its published checksum'
  sum=$(cat "$1.sum")
  if [ "$wanted" = "$pinned_version" ]; then sum=$pinned_archive_sum reference='the SHA-512 in scripts/lib/common.sh'; fi
  if [ -z "$sum" ] || [ "$(sha_sum $((${#sum} == 40 ? 1 : ${#sum} * 4)) "$1")" != "$sum" ]; then
    rm -f "$1" "$1.sum"
    fail 65 "checksum mismatch: $2 does not match $reference, so the download was deleted; run the command again"
  fi
  [ -z "$required_sum" ] || sha512_is "$required_sum" "$1" || fail 65 "checksum mismatch: $2 does not match --sha512"
}
sha_sum() { if have "sha$1sum"; then "sha$1sum" "$2"; else shasum -a "$1" "$2"; fi | cut -d' ' -f1; }

from_apache() { # BUILD
  local file
  write tar -xzf "$tarball" -C "$1" --strip-components=1 --no-same-owner
  rm -rf "$1"/{docs,src,contrib,dist-maven,recipes,build*,ivy*}
  for file in "$1"/zookeeper-*.jar; do if [ -e "$file" ]; then write mv "$file" "$1/lib/"; fi; done
  echo "apache $wanted" >"$1/SOURCE"
}
