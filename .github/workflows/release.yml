# Pushing the tag v1.2.3 releases version 1.2.3, which must match package.json. The workflow publishes the npm package,
# the signed chart and images, their SBOMs, and the single executables for amd64 and arm64. Nothing is published
# until all of them have been built and checked. A manual run is a rehearsal, which stops at that point.
# docs/design/releases.md has the steps.
name: release
on:
  push:
    tags: ["v*"]
  workflow_dispatch:
permissions:
  contents: read
env:
  # These repository variables set the registry and the image name in that registry.
  REGISTRY: ${{ vars.REGISTRY }}
  IMAGE: ${{ vars.REGISTRY }}/${{ vars.IMAGE }}
jobs:
  version:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      version: ${{ steps.read.outputs.version }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - id: read
        name: Check that the tag matches package.json and the changelog
        run: |
          version=$(node -p 'require("./package.json").version')
          [ "$GITHUB_EVENT_NAME" != push ] || [ "v$version" = "$GITHUB_REF_NAME" ] ||
            { echo "::error::The tag is $GITHUB_REF_NAME, but package.json has the version $version"; exit 1; }
          # A prerelease has the notes of the version that it leads to.
          grep -q "^## \[${version%%-*}\]" CHANGELOG.md ||
            { echo "::error::CHANGELOG.md has no section [${version%%-*}]"; exit 1; }
          echo "version=$version" >>"$GITHUB_OUTPUT"
      - name: Check that the repository is set up for a release (docs/design/releases.md)
        run: |
          [[ $IMAGE =~ ^[a-z0-9.:-]+/[a-z0-9][a-z0-9._/-]*$ ]] ||
            { echo "::error::Set the repository variables REGISTRY and IMAGE, in lowercase"; exit 1; }
          name=$(node -p 'require("./package.json").name')
          versions=$(npm view "$name" versions --json) ||
            { echo "::error::$name is not on npm yet: publish a first version by hand, and add the trusted publisher"; exit 1; }
          [[ $versions != *"\"$VERSION\""* ]] ||
            { echo "::error::npm already has this version of $name"; exit 1; }
        env:
          VERSION: ${{ steps.read.outputs.version }}
  audit:
    needs: version
    uses: ./.github/workflows/audit.yml
  test:
    needs: version
    uses: ./.github/workflows/test.yml
    with:
      long: true
  cluster:
    needs: version
    uses: ./.github/workflows/cluster.yml
    with:
      long: true
  binary:
    needs: version
    strategy:
      matrix:
        include:
          - { arch: amd64, runner: ubuntu-24.04 }
          - { arch: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 20
    env:
      NAME: zk-entrypoint-linux-${{ matrix.arch }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - run: npm ci
      - run: scripts/build-binary
      - run: |
          mv build/zk-entrypoint "$NAME"
          mv build/THIRD-PARTY-NOTICES.txt "$NAME.THIRD-PARTY-NOTICES.txt"
          sha256sum "$NAME" >"$NAME.sha256"
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: binary-${{ matrix.arch }}
          path: zk-entrypoint-linux-*
  image:
    needs: version
    strategy:
      matrix:
        include:
          - { arch: amd64, runner: ubuntu-24.04 }
          - { arch: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    env:
      VERSION: ${{ needs.version.outputs.version }}
      ARCH: ${{ matrix.arch }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - uses: actions/cache@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with:
          path: .cache/downloads # Apache's tarballs, which scripts/fetch-zookeeper verifies again
          key: apache-${{ hashFiles('scripts/fetch-zookeeper', 'scripts/lib/common.sh') }}-image
          restore-keys: apache-
      - name: Build the images, which includes a sanity check of a running server
        run: |
          home=$(scripts/fetch-zookeeper --source apache) # The version and checksum are in scripts/lib/common.sh.
          scripts/build-image --engine docker --release "$home" --tag "$IMAGE:$VERSION-$ARCH"
          for variant in plain root; do
            docker tag "$IMAGE:$VERSION-$ARCH-$variant" "$IMAGE:$VERSION-$variant-$ARCH"
          done
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          init-shell: none # The backup image gets kubectl and rclone from conda-forge.
      - run: scripts/build-image --engine docker --target backup --tag "$IMAGE:$VERSION-backup-$ARCH"
      - name: Save the images and their SBOMs
        run: |
          docker run --rm "$IMAGE:$VERSION-$ARCH" cat /usr/share/sbom/zk-entrypoint.cdx.json >"sbom-$ARCH.cdx.json"
          docker run --rm "$IMAGE:$VERSION-backup-$ARCH" cat /usr/share/sbom/zk-entrypoint.cdx.json >"sbom-backup-$ARCH.cdx.json"
          docker save --output "images-$ARCH.tar" "$IMAGE:$VERSION"{,-plain,-root,-backup}"-$ARCH"
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: image-${{ matrix.arch }}
          path: |
            images-*.tar
            sbom-*.cdx.json
  package:
    needs: version
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    env:
      VERSION: ${{ needs.version.outputs.version }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          init-shell: none # scripts/fetch-tool only needs it on PATH, to get Helm and kubectl from conda-forge.
      - run: npm ci
      - name: Point the chart, the READMEs, the alerts and the package at this release
        run: |
          address=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY
          node scripts/generate/prepare-release.ts --image "$IMAGE:$VERSION" \
            --chart-repository "oci://${IMAGE%/*}/charts" --url "$address"
          npm pkg set "repository.url=git+$address.git" "homepage=$address#readme" "bugs.url=$address/issues"
      - name: Pack the chart, the npm package, the kubectl plugin, the alerts and the release notes
        run: |
          mkdir out
          "$(scripts/fetch-tool helm)" package chart --destination out
          npm pack --pack-destination out
          cp dist/kubectl-zk.cjs out/kubectl-zk
          cp dist/THIRD-PARTY-NOTICES.txt out/kubectl-zk.THIRD-PARTY-NOTICES.txt
          (cd out && sha256sum kubectl-zk >kubectl-zk.sha256)
          cp image/monitoring/{zookeeper-rules,prometheus-rule}.yaml out/
          awk -v section="## [${VERSION%%-*}]" 'index($0, section) == 1 { on = 1; next } on && /^## \[/ { exit } on' CHANGELOG.md >out/notes.md
      - name: Check that the chart has the release's version, and that the npm package installs and runs
        run: |
          test -f "out/zookeeper-$VERSION.tgz"
          npm install --prefix "$RUNNER_TEMP/installed" "./out/zk-entrypoint-$VERSION.tgz"
          "$RUNNER_TEMP/installed/node_modules/.bin/zk-entrypoint" render
          "$RUNNER_TEMP/installed/node_modules/.bin/kubectl-zk" version --client
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: package
          path: out/*
  # The first job that publishes anything. It can be repeated, and it leaves the GitHub release as a draft.
  # A manual run skips it, and with it all later jobs.
  stage:
    if: github.event_name == 'push'
    needs: [version, audit, test, cluster, binary, image, package]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      attestations: write
      contents: write
      id-token: write
      packages: write
    env:
      VERSION: ${{ needs.version.outputs.version }}
    steps:
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          merge-multiple: true
      - uses: sigstore/cosign-installer@881c63bd87e38389154debd8331404ce7ca8a3ab # v4.1.4
      - run: for arch in amd64 arm64; do docker load --input "images-$arch.tar"; done
      - run: docker login "$REGISTRY" --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
        env:
          TOKEN: ${{ github.token }}
      - name: Draft the GitHub release with the notes from the changelog
        run: |
          if [[ $VERSION == *-* ]]; then prerelease=true; else prerelease=false; fi
          gh release view "$GITHUB_REF_NAME" >/dev/null 2>&1 ||
            gh release create "$GITHUB_REF_NAME" --draft --prerelease="$prerelease" --verify-tag --title "$VERSION" --notes-file notes.md
          gh release upload "$GITHUB_REF_NAME" --clobber \
            zk-entrypoint-linux-* kubectl-zk* sbom-*.cdx.json zookeeper-*.tgz {zookeeper-rules,prometheus-rule}.yaml
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
      - uses: actions/attest-build-provenance@4d101475d8b20a2381f78447822ac1eab6504dd8 # v4.2.2
        with:
          subject-path: |
            zk-entrypoint-linux-amd64
            zk-entrypoint-linux-arm64
            kubectl-zk
      - name: Push and sign the multi-architecture images, and attest their SBOMs
        run: |
          digest_of() { docker buildx imagetools inspect "$1" --format '{{ .Manifest.Digest }}'; }
          for name in "$IMAGE:$VERSION"{,-plain,-root,-backup}; do
            docker push "$name-amd64"
            docker push "$name-arm64"
            docker buildx imagetools create --tag "$name" "$name-amd64" "$name-arm64"
            cosign sign --yes --recursive "$IMAGE@$(digest_of "$name")"
          done
          for suffix in {,backup-}{amd64,arm64}; do
            cosign attest --yes --type cyclonedx --predicate "sbom-$suffix.cdx.json" "$IMAGE@$(digest_of "$IMAGE:$VERSION-$suffix")"
          done
      - name: Push and sign the chart
        run: |
          helm registry login "${IMAGE%%/*}" --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          output=$(helm push "zookeeper-$VERSION.tgz" "oci://${IMAGE%/*}/charts" 2>&1) || { echo "$output"; exit 1; }
          digest=$(grep -m 1 -o 'sha256:[0-9a-f]*' <<<"$output")
          cosign sign --yes "${IMAGE%/*}/charts/zookeeper@$digest"
        env:
          TOKEN: ${{ github.token }}
  # An npm version cannot be published twice, so this job runs after all others that can fail for their content.
  npm:
    needs: [version, stage]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      id-token: write # npm authenticates this workflow as a trusted publisher.
    env:
      VERSION: ${{ needs.version.outputs.version }}
    steps:
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          name: package
      - run: npm install --global npm@11
      - name: Publish the package, and keep a prerelease from becoming the default version
        run: |
          if [[ $VERSION == *-* ]]; then tag=next; else tag=latest; fi
          npm publish "./zk-entrypoint-$VERSION.tgz" --tag "$tag" --provenance --access public
  announce:
    needs: npm
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      contents: write
    steps:
      - run: gh release edit "$GITHUB_REF_NAME" --draft=false
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
  # A registry may keep a new package private, which the jobs that are logged in cannot notice.
  pull:
    needs: [version, announce]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions: {}
    env:
      VERSION: ${{ needs.version.outputs.version }}
    steps:
      - name: Pull the images and the chart without credentials
        run: |
          fail() { echo "::error::$1 cannot be pulled without credentials: make it public, and rerun this job"; exit 1; }
          for name in "$IMAGE:$VERSION"{,-plain,-root,-backup}; do docker pull "$name" || fail "$name"; done
          chart=oci://${IMAGE%/*}/charts/zookeeper
          helm pull "$chart" --version "$VERSION" || fail "$chart"
