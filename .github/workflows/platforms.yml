# What needs a Docker engine or another operating system. See docs/deployment.md#what-is-untested.
name: platforms

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  compose:
    name: Compose
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    steps:
      # The upgrade needs the commit of the last release.
      - uses: actions/checkout@v7
        with: { fetch-depth: 0 }
      - uses: actions/setup-node@v7
        with: { node-version-file: package.json, cache: npm }
      - run: npm run deployment -- check
      - if: failure()
        run: cat .data/deployment/*/compose.log

  tests:
    name: All tests with containers
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    env:
      TEST_SERVICES: containers
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version-file: package.json, cache: npm }
      - uses: ./.github/actions/test-programs
      - run: npm run test:all

  demo:
    name: Demo on ${{ matrix.container || matrix.os }}
    runs-on: ${{ matrix.os }}
    container: ${{ matrix.container }}
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        include:
          - os: macos-latest
          - os: macos-15-intel
          # Ubuntu 22.04 has Redis 6.0. It runs as a container, because GitHub retires the runners of old releases.
          - { os: ubuntu-24.04, container: 'ubuntu:22.04' }
    steps:
      - uses: actions/checkout@v7
      # Node.js needs this library, which the image of Ubuntu lacks.
      - if: matrix.container
        run: apt-get update && apt-get install --yes libatomic1
      - uses: actions/setup-node@v7
        with: { node-version-file: package.json }
      - if: runner.os == 'macOS'
        run: brew install redis
      - run: npm run demo -- --smoke
