# Runs the tests with real processes, ZooKeeper servers and containers, as .ci/run does. The nightly run and a
# release add the other tests, and cover every supported ZooKeeper version.
name: test
on:
  pull_request:
  push:
    branches: [main]
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:
    inputs:
      long: { description: Also run the long tests, type: boolean, default: true }
  workflow_call: # release.yml
    inputs:
      long: { description: Also run the long tests, type: boolean, required: true }
permissions:
  contents: read
concurrency:
  # A called workflow has the name, the event and the ref of its caller.
  group: test-${{ github.workflow }}-${{ github.ref }}-${{ github.event_name }}
  cancel-in-progress: true
jobs:
  test:
    runs-on: ubuntu-24.04
    # The job runs as root on Debian 12, because the tests create network namespaces, users and containers.
    container:
      image: node:26-bookworm
      options: --privileged
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # Some tests build earlier commits (scripts/earlier-build).
      - uses: actions/setup-java@d1374f8ac74474200d16ef8ecee22c7ae7a51880 # v6.3.0
        with:
          distribution: temurin
          java-version: 25 # The image runs this version, which Debian 12 lacks.
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          init-shell: none # scripts/fetch-tool only needs it on PATH, to get Helm and kubectl from conda-forge.
      # The checkout belongs to the runner's user, and the job runs as root (actions/runner#2033).
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: sh .github/delegate-cgroups.sh
      - run: sh .github/install-maven.sh
      - uses: actions/cache@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with:
          path: .cache/downloads # Apache's tarballs, which scripts/fetch-zookeeper verifies again
          key: apache-${{ hashFiles('scripts/fetch-zookeeper', 'scripts/lib/common.sh') }}-test
          restore-keys: apache-
      - run: .ci/run --no-cluster # cluster.yml runs those tests on kind
  long:
    if: github.event_name == 'schedule' || inputs.long
    runs-on: ubuntu-24.04
    container:
      image: node:26-bookworm
      options: --privileged
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        run:
          # All versions in one job would exceed its time limit. The list is that of scripts/lib/common.sh.
          - test:versions -- 3.4.13
          - test:versions -- 3.8.0
          - test:versions -- 3.8
          - test:versions -- 3.9.3
          - test:versions -- 3.9
          - test:versions -- 3.10
          - test:container
          - test:long
          - torture -- --faults 300
          - torture -- --elastic --faults 200
          - torture -- --tls
          - torture -- --release 3.10 --other 3.9
          - torture -- --full-heap
          - torture -- --low-limits
          - torture -- --low-limits --mixed
          - torture -- --frequent-purges
          - torture -- --members 1 --frequent-purges
          - torture -- --self-test
          - torture -- --only "data damaged" --faults 100
          - starts
          - mutations
          - fuzz
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # Some tests build earlier commits (scripts/earlier-build).
      - uses: actions/setup-java@d1374f8ac74474200d16ef8ecee22c7ae7a51880 # v6.3.0
        with:
          distribution: temurin
          java-version: 25 # The image runs this version, which Debian 12 lacks.
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          init-shell: none # scripts/fetch-tool only needs it on PATH, to get Helm and kubectl from conda-forge.
      # The checkout belongs to the runner's user, and the job runs as root (actions/runner#2033).
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: sh .github/delegate-cgroups.sh
      - run: sh .github/install-maven.sh
      - uses: actions/cache@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with:
          path: .cache/downloads # Apache's tarballs, which scripts/fetch-zookeeper verifies again
          key: apache-${{ hashFiles('scripts/fetch-zookeeper', 'scripts/lib/common.sh') }}-long-${{ strategy.job-index }}
          restore-keys: apache-
      - run: .ci/install-packages
      - if: startsWith(matrix.run, 'test:versions') # The comparison builds a Rust client.
        run: |
          curl --fail --silent --show-error https://sh.rustup.rs | sh -s -- -y --profile minimal
          echo "$HOME/.cargo/bin" >>"$GITHUB_PATH"
      - run: npm ci
      - run: npm run build
      - run: npm run ${{ matrix.run }}
