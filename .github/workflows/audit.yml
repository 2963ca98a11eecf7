# Looks for known vulnerabilities in the npm packages that the bundles contain.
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
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version: 24
      - run: npm ci
      - run: npm run audit:bundled
