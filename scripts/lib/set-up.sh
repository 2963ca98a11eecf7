# shellcheck shell=bash
# Prepares a fresh clone: installs the npm packages, builds the program, downloads Java and ZooKeeper, and compiles the
# extension. Steps that are up to date are skipped. `set_up` exports ZK_HOME and JAVA_HOME, and puts the npm packages' tools
# on PATH. Source this file.

# shellcheck source=scripts/lib/common.sh
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

set_up() { # [RELEASE]
  cd "$repo" || exit
  check_machine
  # The downloads come first, because they may need something that this machine lacks.
  local java can_compile=1
  java=$(scripts/fetch-java --compiler) || { can_compile='' && java=$(scripts/fetch-java); }
  JAVA_HOME=$java
  ZK_HOME=$(scripts/fetch-zookeeper --release "${1:-$default_release}")
  export JAVA_HOME ZK_HOME
  install_packages
  export PATH=$repo/node_modules/.bin:$PATH
  build_program
  if [ -n "$can_compile" ]; then
    scripts/build-extension "$ZK_HOME"
  else
    say "note: $JAVA_HOME has no compiler, so the Java extension is not built"
  fi
}

# Checks what is needed to run servers on this machine.
check_machine() {
  require_linux
  require_node
  require_tools awk find flock gzip sha256sum tar
}

require_node() {
  have node && have npm || fail 69 'node or npm is not installed: install Node.js 26 or newer with npm'
  local version
  version=$(node --version)
  [[ ! $version =~ ^v(1?[0-9]|2[0-5]|26\.([0-9]|1[0-4]))\. ]] || fail 69 "Node.js $version is too old: install version 26.15 or newer"
}

install_packages() {
  if ! [ node_modules/.package-lock.json -nt package-lock.json ] || ! [ -x node_modules/.bin/tsup ]; then
    say "installing the packages of package-lock.json"
    # `npm ci` would fail, because it requires the optional packages of every platform, which the lockfile may lack.
    # npm passes the --global of an outer install on to this one (npm/cli#8440).
    run_quietly npm install --global=false --prefix "$repo" --no-save --no-audit --no-fund "$@"
  fi
}

build_program() {
  if [ -f dist/main.cjs ] && [ -f dist/start.cjs ] && [ -f dist/probe.cjs ] && [ -f dist/kubectl-zk.cjs ] &&
    [ -f dist/THIRD-PARTY-NOTICES.txt ]; then
    [ -n "$(find src package.json tsup.config.ts -newer dist/main.cjs | head -n 1)" ] || return 0
  fi
  say "building the program"
  run_quietly npm run build
}

# Runs a command and shows its output only if it fails.
run_quietly() { # COMMAND...
  local log code=0
  log=$(mktemp)
  "$@" >"$log" 2>&1 || code=$?
  if [ "$code" != 0 ]; then
    cat "$log" >&2
    rm -f "$log"
    fail 69 "$* failed with exit code $code, see above"
  fi
  rm -f "$log"
}
