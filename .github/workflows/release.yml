# Publishes the npm packages, the container image, the Helm chart and the site. See "Releasing" in CONTRIBUTING.md.
name: Release

on:
  workflow_dispatch:
    inputs:
      dry-run:
        description: Test and build, but do not push or publish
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
    uses: ./.github/workflows/test.yml
    with:
      soak: true

  # The tests plant only a few of these bugs. Before a release, the simulator must still find all of them.
  bug-bank:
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

  # Build tools run here, without permission to push or publish.
  build:
    needs: [test, bug-bank]
    runs-on: ubuntu-latest
    timeout-minutes: 45
    permissions:
      contents: read
      pages: read
    outputs:
      version: ${{ steps.version.outputs.version }}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version-file: .nvmrc
          package-manager-cache: false
      - uses: azure/setup-helm@v4
        with:
          version: v4.2.0
      # `npm run changeset` uses version 2, which runs on Node.js 20. That version would turn every minor release into
      # a major one, because some packages are peer dependencies of others.
      - name: Apply the changesets
        id: version
        run: |
          if compgen -G '.changeset/*.md'; then npx --yes @changesets/cli@3.2.0 version; fi
          version=$(node --print 'require("./packages/client/package.json").version')
          sed -i -E "s/^(version|appVersion): .*/\1: $version/" deploy/helm/conclave/Chart.yaml
          deploy/kubernetes/generate.sh >deploy/kubernetes/conclave.yaml
          echo "version=$version" >>"$GITHUB_OUTPUT"
      - name: Save the changes for the release commit
        run: |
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
      - uses: docker/setup-qemu-action@v3
      - uses: docker/setup-buildx-action@v3
      - name: Build the image
        env:
          VERSION: ${{ steps.version.outputs.version }}
        run: |
          docker buildx build --file deploy/docker/Dockerfile --platform linux/amd64,linux/arm64 \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" \
            --label "org.opencontainers.image.version=$VERSION" \
            --output "type=oci,dest=$RUNNER_TEMP/release/image.tar" .
      - name: Package the chart, which installs that image by default
        run: |
          IMAGE="ghcr.io/${GITHUB_REPOSITORY,,}" yq -i '.image.repository = strenv(IMAGE)' deploy/helm/conclave/values.yaml
          helm package deploy/helm/conclave --destination "$RUNNER_TEMP/release/chart"
      - uses: actions/upload-artifact@v5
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

  # Each step skips or repeats what is already done, so this job can be run again after a failure.
  publish:
    if: ${{ !inputs.dry-run }}
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 15
    environment: npm
    permissions:
      contents: write
      id-token: write
      packages: write
    env:
      VERSION: ${{ needs.build.outputs.version }}
      TAG: v${{ needs.build.outputs.version }}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - uses: actions/setup-node@v6
        with:
          node-version-file: .nvmrc
          package-manager-cache: false
      - uses: azure/setup-helm@v4
        with:
          version: v4.2.0
      - uses: actions/download-artifact@v6
        with:
          name: release
          path: ${{ runner.temp }}/release
      - name: Commit and tag the version
        run: |
          git apply --index --allow-empty "$RUNNER_TEMP/release/version.patch"
          if git rev-parse --quiet --verify "refs/tags/$TAG"; then
            git diff --cached --quiet "$TAG" && exit 0
            echo "::error::$TAG already exists with different contents. Add a changeset."
            exit 1
          fi
          git config user.name 'github-actions[bot]'
          git config user.email '41898282+github-actions[bot]@users.noreply.github.com'
          git diff --cached --quiet || git commit --message "Release $TAG"
          git tag "$TAG"
          git push --atomic origin "HEAD:$GITHUB_REF" "$TAG"
      - name: Publish to npm
        env:
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}
        run: |
          cd "$RUNNER_TEMP/release"
          registry=$(npm config get registry)
          echo "${registry#https:}:_authToken=\${NODE_AUTH_TOKEN}" >>~/.npmrc
          for tarball in ./*.tgz; do
            name=$(tar -xOf "$tarball" package/package.json | jq --raw-output .name)
            if [ -z "$(npm view "$name@$VERSION" version 2>/dev/null)" ]; then
              npm publish "$tarball" --provenance
            fi
          done
      - name: Publish the image and the chart
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          cd "$RUNNER_TEMP/release"
          skopeo login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          for tag in "$VERSION" latest; do
            skopeo copy --all oci-archive:image.tar "docker://ghcr.io/${GITHUB_REPOSITORY,,}:$tag"
          done
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          helm push "chart/conclave-$VERSION.tgz" "oci://ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/charts"
      - name: Create the GitHub release
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release view "$TAG" || gh release create "$TAG" --generate-notes "$RUNNER_TEMP"/release/*.tgz

  site:
    needs: publish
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
