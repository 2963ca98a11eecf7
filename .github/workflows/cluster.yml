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
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none # scripts/fetch-tool only needs it on PATH, to get Helm and kubectl from conda-forge.
      - uses: actions/cache@cdf6c1fa76f9f475f3d7449005a359c84ca0f306 # v5.0.3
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
