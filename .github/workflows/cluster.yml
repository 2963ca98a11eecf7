# The end-to-end tests on kind. The nightly run and a release add the longer cases.
name: cluster
on:
  pull_request:
  push:
    branches: [main]
  schedule:
    - cron: "47 3 * * *"
  workflow_dispatch:
    inputs:
      long: { description: Also run the long tests, type: boolean, default: true }
  workflow_call: # release.yml
    inputs:
      long: { description: Also run the long tests, type: boolean, required: true }
permissions:
  contents: read
concurrency:
  group: cluster-${{ github.workflow }}-${{ github.ref }}-${{ github.event_name }}
  cancel-in-progress: true
jobs:
  kind:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # The upgrade test builds an earlier commit (scripts/earlier-image).
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          cache: npm
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          init-shell: none # scripts/fetch-tool only needs it on PATH, to get Helm and kubectl from conda-forge.
      - uses: actions/cache@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with:
          path: .cache/downloads # Apache's tarballs, which scripts/fetch-zookeeper verifies again
          key: apache-${{ hashFiles('scripts/fetch-zookeeper', 'scripts/lib/common.sh') }}-cluster
          restore-keys: apache-
      # The runner image includes kind, Docker and podman.
      - run: scripts/cluster --name kind:ci up
      - if: github.event_name != 'schedule' && !inputs.long
        run: scripts/test --cluster=kind:ci
      - if: github.event_name == 'schedule' || inputs.long
        run: scripts/test --cluster=kind:ci --long
