# Looks for known vulnerabilities in the npm packages that the bundles contain. Every night, it also scans the images
# and looks for outdated pins.
name: audit
on:
  pull_request:
    paths: [package-lock.json]
  schedule:
    - cron: "7 4 * * *"
  workflow_dispatch:
  workflow_call: # release.yml
permissions:
  contents: read
jobs:
  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - run: npm ci
      - run: npm run audit:bundled
  pins-and-images:
    # A release does not wait for this job, because conda-forge may not have a fixed build yet.
    if: github.workflow == 'audit' && github.event_name != 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          init-shell: none
      - run: npm ci
      - run: node scripts/audit-pins.ts
      - name: Scan the SBOMs of the images
        if: ${{ !cancelled() }}
        run: |
          scripts/build-image --engine docker --with-backup --tag zk:audit
          trivy=$(scripts/fetch-tool trivy) code=0
          for image in zk:audit zk:audit-backup; do
            docker run --rm "$image" cat /usr/share/sbom/zk-entrypoint.cdx.json >sbom.cdx.json
            "$trivy" sbom --severity HIGH,CRITICAL --ignore-unfixed --exit-code 1 sbom.cdx.json || code=1
          done
          exit "$code"
