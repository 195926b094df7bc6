# Tests every pull request. The Release workflow calls it too.
name: Test

on:
  pull_request:
  push:
    branches: [main]
  workflow_call:
    inputs:
      release:
        description: The ID of an artifact with a release. Tests its files, with many more seeds and random cases
        type: string
        required: true

concurrency:
  # Each push gets its own run, because users install any commit of main.
  group: test-${{ github.workflow }}-${{ github.event.pull_request.number || github.sha }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  fast:
    name: npm test
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version-file: .nvmrc
          package-manager-cache: false
      - run: npm test

  laptop:
    name: npm start on ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version-file: .nvmrc
          package-manager-cache: false
      - if: runner.os == 'macOS'
        run: npm test
      - name: Follow the README
        run: |
          log=$RUNNER_TEMP/start.log
          trap 'cat "$log"' EXIT
          npm start >"$log" 2>&1 &
          until grep -qs 'cluster is ready' "$log"; do kill -0 $!; sleep 1; done
          npx conclave put greeting hello
          npx conclave status
          node docs/examples/ten-lines.ts
          npx conclave snapshot schedule "$RUNNER_TEMP/backups" --once

  all:
    name: Slow tests, ${{ matrix.group }}
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix:
        group: [essential, operations, configuration, examples, etcd, browsers, floods, packaging, deployments, tools]
    # A release runs the soak, whose disk sweep takes hours.
    timeout-minutes: 360
    # The tests install Debian packages, mount small disks and run containers.
    container:
      image: node:26-bookworm
      options: --privileged --init
      # An overlay cannot keep its changes on the container's own overlay.
      volumes: [/tmp]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The upgrade test builds the previous release from the history.
          fetch-depth: 0
      - run: git config --global --add safe.directory "$PWD"
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
          generate-run-shell: false
      - if: inputs.release
        uses: actions/download-artifact@v6
        with:
          artifact-ids: ${{ inputs.release }}
          path: ${{ runner.temp }}/release
      - if: inputs.release
        name: Switch to the release
        run: |
          git apply --index --allow-empty "$RUNNER_TEMP/release/version.patch"
          printf '%s\n' "CONCLAVE_TEST_RELEASE=$RUNNER_TEMP/release" CONCLAVE_TEST_SOAK=1 >>"$GITHUB_ENV"
      - name: Let the deployment tests create cgroups
        # In cgroup v2, only a cgroup without processes can pass controllers on to its children.
        run: |
          cd /sys/fs/cgroup
          mkdir job
          mapfile -t pids <cgroup.procs
          for pid in "${pids[@]}"; do echo "$pid" >job/cgroup.procs; done
          sed -E 's/\w+/+&/g' cgroup.controllers >cgroup.subtree_control
      - run: .ci/run ${{ matrix.group }}
