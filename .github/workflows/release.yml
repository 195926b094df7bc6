# Publishes the npm packages, the container image, the Helm chart and the site. See RELEASING.md.
#
# One job builds the release, and all tests run on its files. The jobs that publish them install no dependencies, have
# one kind of write access each, and can be run again after a failure.
name: Release

on:
  workflow_dispatch:
    inputs:
      dry-run:
        description: Build and test, but do not push or publish
        type: boolean
        default: false

concurrency: release

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  build:
    if: inputs.dry-run || github.ref_name == github.event.repository.default_branch
    runs-on: ubuntu-latest
    timeout-minutes: 45
    permissions:
      contents: read
      pages: read
    env:
      BASE_IMAGE: node:26-bookworm-slim
      BUILDKIT_IMAGE: moby/buildkit:buildx-stable-1
      QEMU_IMAGE: tonistiigi/binfmt:latest
    outputs:
      version: ${{ steps.version.outputs.version }}
      # A later job could replace an artifact under its name, but not under its ID.
      artifact: ${{ steps.upload.outputs.artifact-id }}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - name: Refuse actions and images that are not pinned
        run: |
          if grep -rE '^[ -]*(uses|image|container|\w+_IMAGE): [^.]' .github |
            grep -vE '^[^#]*@([0-9a-f]{40}|sha256:[0-9a-f]{64})( |$)'; then
            echo '::error::The references above can move. See "Pin the actions and images" in RELEASING.md.'
            exit 1
          fi
      - uses: actions/setup-node@v6
        with:
          node-version-file: .nvmrc
          package-manager-cache: false
      - uses: azure/setup-helm@v4
        with:
          version: v4.2.0
      - name: Apply the changesets
        id: version
        run: |
          version=$(node packages/tooling/bin/release.mjs version "$RUNNER_TEMP/release")
          echo "version=$version" >>"$GITHUB_OUTPUT"
      - run: node packages/tooling/bin/release.mjs build "$RUNNER_TEMP/release"
      - name: Set up emulation and BuildKit
        run: |
          docker run --rm --privileged "$QEMU_IMAGE" --install arm64
          docker buildx create --use --driver docker-container --driver-opt "image=$BUILDKIT_IMAGE"
      # The release replaces the Dockerfile's first stage, so the image holds the same tarball as npm.
      - name: Build the image
        env:
          VERSION: ${{ steps.version.outputs.version }}
        run: |
          docker buildx build --file deploy/docker/Dockerfile --platform linux/amd64,linux/arm64 \
            --build-arg "BASE_IMAGE=$BASE_IMAGE" --build-context "build=$RUNNER_TEMP/release" \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" \
            --label "org.opencontainers.image.version=$VERSION" \
            --output "type=oci,dest=$RUNNER_TEMP/release/image.tar" .
      # The tests run only the image for amd64.
      - name: Start a member and write a key on arm64
        timeout-minutes: 10
        run: |
          cd "$RUNNER_TEMP"
          skopeo copy --override-arch arm64 oci-archive:release/image.tar docker-archive:arm64.tar:conclave:arm64
          docker load --input arm64.tar
          docker run --detach --name member --platform linux/arm64 --workdir /data conclave:arm64 dev --members 1
          until docker exec member conclave put greeting hello; do sleep 5; done
      - uses: actions/upload-artifact@v5
        id: upload
        with:
          name: release
          path: ${{ runner.temp }}/release
      - uses: actions/configure-pages@v5
        id: pages
      - run: npm run docs:build
        env:
          CONCLAVE_SITE_BASE: ${{ steps.pages.outputs.base_path }}/
      - uses: actions/upload-pages-artifact@v4
        with:
          path: packages/site/dist

  test:
    needs: build
    uses: ./.github/workflows/test.yml
    with:
      release: ${{ needs.build.outputs.artifact }}

  # The tests plant only a few of these bugs. Before a release, the simulator must still find all of them.
  bug-bank:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version-file: .nvmrc
          package-manager-cache: false
      - run: npm run sim -- --bug-bank

  tag:
    if: ${{ !inputs.dry-run }}
    needs: [build, test, bug-bank]
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - uses: actions/download-artifact@v6
        with:
          artifact-ids: ${{ needs.build.outputs.artifact }}
          path: ${{ runner.temp }}/release
      - uses: actions/setup-node@v6
        with:
          node-version-file: .nvmrc
          package-manager-cache: false
      - run: node packages/tooling/bin/release.mjs tag "$RUNNER_TEMP/release"

  packages:
    needs: [build, tag]
    runs-on: ubuntu-latest
    timeout-minutes: 15
    environment: npm
    permissions:
      contents: read
      id-token: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v6
        with:
          artifact-ids: ${{ needs.build.outputs.artifact }}
          path: ${{ runner.temp }}/release
      # Trusted publishing needs a newer npm than the runner has.
      - uses: actions/setup-node@v6
        with:
          node-version-file: .nvmrc
          package-manager-cache: false
      - name: Publish to npm
        env:
          NPM_CONFIG_PROVENANCE: 'true'
        run: node packages/tooling/bin/release.mjs packages "$RUNNER_TEMP/release"

  containers:
    needs: [build, tag]
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: read
      id-token: write
      packages: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v6
        with:
          artifact-ids: ${{ needs.build.outputs.artifact }}
          path: ${{ runner.temp }}/release
      - uses: sigstore/cosign-installer@v4.0.0
        with:
          cosign-release: v3.0.4
      - uses: actions/setup-node@v6
        with:
          node-version-file: .nvmrc
          package-manager-cache: false
      # Helm and skopeo come with the runner. Helm, cosign and skopeo all read Docker's credentials.
      - name: Publish the image and the chart
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          node packages/tooling/bin/release.mjs containers "$RUNNER_TEMP/release"

  announce:
    needs: [build, packages, containers]
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v6
        with:
          artifact-ids: ${{ needs.build.outputs.artifact }}
          path: ${{ runner.temp }}/release
      - name: Create the GitHub release
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
          TAG: v${{ needs.build.outputs.version }}
          IS_PRERELEASE: ${{ contains(needs.build.outputs.version, '-') }}
        run: |
          gh release view "$TAG" || gh release create "$TAG" --draft --verify-tag --generate-notes
          gh release upload "$TAG" --clobber "$RUNNER_TEMP"/release/assets/*
          gh release edit "$TAG" --draft=false --prerelease="$IS_PRERELEASE"

  site:
    needs: announce
    runs-on: ubuntu-latest
    timeout-minutes: 15
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    permissions:
      id-token: write
      pages: write
    steps:
      - uses: actions/deploy-pages@v4
        id: deploy
