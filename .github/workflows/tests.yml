# Every test for each change, and the sweeps at their full sizes and with new seeds once a week.
name: tests

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * 0'
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  all:
    name: Every test
    if: github.event_name == 'push' || github.event_name == 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version-file: package.json, cache: npm }
      - uses: ./.github/actions/test-programs
      # The tests of full disks and of several machines need root. PostgreSQL then runs as another user, who must be
      # able to reach the checkout.
      - run: chmod o+x "$HOME" && sudo env "PATH=$PATH" .ci/run

  long:
    name: Full sweeps
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version-file: package.json, cache: npm }
      - uses: ./.github/actions/test-programs
      # To repeat a failure, set the variables that the summary of the run lists.
      - name: Choose new seeds
        run: |
          seed=$(shuf -i 2-1000000000 -n 1)
          seeds="PROPERTY_SEED=$seed FAULT_SEED=$seed POWER_CUT_SEED=$seed DRILL_SEED=$seed"
          seeds="$seeds CRASH_SEED=$seed CRASH_ROUNDS=25 RESTORE_SEEDS=$seed-$((seed + 499))"
          echo "SEEDS=$seeds" >> "$GITHUB_ENV"
          echo "$seeds" | tee -a "$GITHUB_STEP_SUMMARY"
      - run: chmod o+x "$HOME" && sudo env "PATH=$PATH" $SEEDS npm run test:long

  # The other jobs check the whole repository at once, so only this one shows that each project's targets work alone.
  nx:
    name: Targets of Nx
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version-file: package.json, cache: npm }
      - uses: ./.github/actions/test-programs
      - run: npm run build && npx nx run-many -t lint typecheck test
