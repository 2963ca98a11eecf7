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
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24
      - run: npm ci
      - run: npm run audit:bundled
