# shellcheck shell=bash disable=SC2154
# The Apache archive as a source for scripts/fetch-zookeeper.

# Downloads the Apache tarball and verifies it against the published checksum.
from_apache() { # BUILD
  local version=${versions[0]} file url sum kind
  have curl || fail 69 'curl is not installed: install it or use another --source'
  file=apache-zookeeper-$version-bin.tar.gz
  case $version in 3.[0-4].* | 3.5.[0-4]) file=zookeeper-$version.tar.gz ;; esac
  url=$archive/zookeeper-$version/$file
  say "downloading $url"
  for kind in 512 256 1; do # The oldest versions have no SHA-512 file.
    sum=$(curl -fsSL --connect-timeout 10 "$url.sha$kind" 2>"$work/log" | tr -d '[:space:]' | grep -oiE "[0-9a-f]{$((kind == 1 ? 40 : kind / 4))}" | head -n 1 | tr A-F a-f) && break
    grep -q 404 "$work/log" || break
  done
  [ -n "$sum" ] || apache_failed "$file.sha512" 22
  download "$url" "$work/$file" || apache_failed "$file" $?
  if [ "$(sha_sum $kind "$work/$file")" != "$sum" ]; then
    rm -rf "$work"
    fail 65 "checksum mismatch: $url does not match its .sha$kind file and was deleted; run the command again"
  fi
  [ -z "$required_sum" ] || sha512_is "$required_sum" "$work/$file" || fail 65 "checksum mismatch: $url does not match --sha512"
  [ "$version" != "$pinned_version" ] || sha512_is "$pinned_archive_sum" "$work/$file" ||
    fail 65 "checksum mismatch: $url does not match the SHA-512 in scripts/lib/common.sh"
  write tar -xzf "$work/$file" -C "$1" --strip-components=1 --no-same-owner
  rm -rf "$1"/{docs,src,contrib,dist-maven,recipes,build*,ivy*}
  for file in "$1"/zookeeper-*.jar; do if [ -e "$file" ]; then write mv "$file" "$1/lib/"; fi; done
  echo "apache $version" >"$1/SOURCE"
}
apache_failed() { # WHAT CURL-CODE
  grep -q 404 "$work/log" && fail 64 "the Apache archive has no $1: check that version $release exists"
  fail 69 "cannot download $1 from $archive: check the network, run this again to continue, or use another --source ($(tail -n 1 "$work/log"))"
}
sha_sum() { if have "sha$1sum"; then "sha$1sum" "$2"; else shasum -a "$1" "$2"; fi | cut -d' ' -f1; }
