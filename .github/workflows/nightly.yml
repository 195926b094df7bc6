# Runs seeds that the simulator has never run. See packages/sim/README.md.
name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  simulate:
    name: ${{ matrix.seeds }} seeds of --${{ matrix.mode }}
    runs-on: ubuntu-latest
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        include:
          - { mode: core, seeds: 20000 }
          - { mode: whole, seeds: 2000 }
          - { mode: rules, seeds: 1000 }
          - { mode: config, seeds: 1000 }
          - { mode: repair, seeds: 1000 }
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version-file: .nvmrc
          package-manager-cache: false
      # Each run has its own block of 100,000 seeds. Running a job again repeats its seeds.
      - name: Simulate
        run: |
          npm run sim -- --${{ matrix.mode }} --from $((GITHUB_RUN_NUMBER * 100000)) --seeds ${{ matrix.seeds }} |
            tee "$RUNNER_TEMP/output"
      - name: Show how to replay the failed seeds
        if: failure()
        run: |
          {
            echo '```'
            echo "git checkout $GITHUB_SHA"
            grep -E '^seed |^ +npm run sim' "$RUNNER_TEMP/output"
            echo '```'
          } >>"$GITHUB_STEP_SUMMARY"

  repair:
    name: Every kind of damage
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
      - run: npm run build
      - run: npm run test:only -- e2e/src/repair
        env:
          CONCLAVE_TEST_DAMAGE: all
