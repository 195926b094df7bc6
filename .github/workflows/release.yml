# Publishes every public package to npm. See "Releasing" in CONTRIBUTING.md.
name: Release

on:
  workflow_dispatch:
    inputs:
      dry-run:
        description: Test and pack, but do not push or publish
        type: boolean
        default: false

concurrency: release

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  test:
    if: inputs.dry-run || github.ref_name == github.event.repository.default_branch
    runs-on: ubuntu-latest
    timeout-minutes: 60
    # The tests install Debian packages and mount small disks.
    container:
      image: node:20-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "$PWD"
      - run: .ci/run
        env:
          CONCLAVE_TEST_SOAK: 1

  # Build tools run here, without permission to push or publish.
  pack:
    needs: test
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 24
      # `npm run changeset` uses version 2, which runs on Node.js 20. That version would turn every minor release into
      # a major one, because some packages are peer dependencies of others.
      - name: Apply the changesets
        run: |
          if compgen -G '.changeset/*.md'; then npx --yes @changesets/cli@3.2.0 version; fi
          mkdir -p "$RUNNER_TEMP/release"
          git add --all
          git diff --cached >"$RUNNER_TEMP/release/version.patch"
      # npm accepts provenance only if a package names the repository that built it.
      - name: Link the packages to this repository
        run: |
          url="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
          for folder in packages/*; do
            (cd "$folder" && npm pkg set repository.type=git "repository.url=git+$url.git" \
              "repository.directory=$folder" "homepage=$url#readme" "bugs.url=$url/issues")
          done
      - run: npm run pack -- "$RUNNER_TEMP/release"
      - uses: actions/upload-artifact@v5
        with:
          name: release
          path: ${{ runner.temp }}/release

  # Each step skips what is already done, so this job can be run again after a failure.
  publish:
    if: ${{ !inputs.dry-run }}
    needs: pack
    runs-on: ubuntu-latest
    timeout-minutes: 15
    environment: npm
    permissions:
      contents: write
      id-token: write
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - uses: actions/setup-node@v6
        with:
          node-version: 24
      - uses: actions/download-artifact@v6
        with:
          name: release
          path: ${{ runner.temp }}/release
      - name: Commit and tag the version
        run: |
          git apply --index --allow-empty "$RUNNER_TEMP/release/version.patch"
          tag="v$(node --print 'require("./packages/client/package.json").version')"
          echo "TAG=$tag" >>"$GITHUB_ENV"
          if git rev-parse --quiet --verify "refs/tags/$tag"; then
            git diff --cached --quiet "$tag" && exit 0
            echo "::error::$tag already exists with different contents. Add a changeset."
            exit 1
          fi
          git config user.name 'github-actions[bot]'
          git config user.email '41898282+github-actions[bot]@users.noreply.github.com'
          git diff --cached --quiet || git commit --message "Release $tag"
          git tag "$tag"
          git push --atomic origin "HEAD:$GITHUB_REF" "$tag"
      - name: Publish to npm
        env:
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}
        run: |
          cd "$RUNNER_TEMP/release"
          registry=$(npm config get registry)
          echo "${registry#https:}:_authToken=\${NODE_AUTH_TOKEN}" >>~/.npmrc
          for tarball in ./*.tgz; do
            name=$(tar -xOf "$tarball" package/package.json | jq --raw-output .name)
            if [ -z "$(npm view "$name@${TAG#v}" version 2>/dev/null)" ]; then
              npm publish "$tarball" --provenance
            fi
          done
      - name: Create the GitHub release
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release view "$TAG" || gh release create "$TAG" --generate-notes "$RUNNER_TEMP"/release/*.tgz
