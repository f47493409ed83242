# What needs a Docker engine or another operating system. See "What has been verified" in infra/README.md.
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
    name: Compose on ${{ matrix.broker }}
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        include:
          - broker: Seatlog
            overlay: ''
          - broker: Apache Kafka
            overlay: ':infra/kafka/compose.yml'
    env:
      COMPOSE_FILE: docker-compose.yml:infra/docker/published-stores.yml${{ matrix.overlay }}
      # All buyers of the smoke sale have one address, and they do not queue.
      WAITING_ROOM: 'off'
      MAX_HELD_SEATS_PER_ADDRESS: '0'
      MAX_SEATS_PER_SESSION: '0'
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with: { node-version: 24, cache: npm }
      - run: docker compose up --wait
      - name: A second `up` recreates no container
        run: |
          before=$(docker compose ps --all --quiet | sort)
          docker compose up --wait
          diff <(echo "$before") <(docker compose ps --all --quiet | sort)
      - run: npm run deployment -- sell
      - name: The console sees the cluster
        run: curl --fail --silent --show-error --retry 5 http://localhost:8081/api/topics/reservation-events/configs
      - if: failure()
        run: docker compose logs --tail 200

  tests:
    name: npm test with containers
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    env:
      TEST_SERVICES: containers
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with: { node-version: 24, cache: npm }
      - run: sudo apt-get update && sudo apt-get install --yes pgbouncer
      - run: npm test

  demo:
    name: Demo on ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        # macOS 14 has no locale C.UTF-8, and Ubuntu 22.04 has Redis 6.0.
        os: [macos-14, macos-latest, macos-15-intel, ubuntu-22.04]
    steps:
      - uses: actions/checkout@v5
      # The demo must download Node.js 24 by itself.
      - uses: actions/setup-node@v5
        with: { node-version: 20 }
      - if: runner.os == 'macOS'
        run: brew install redis
      - run: npm run demo -- --smoke
