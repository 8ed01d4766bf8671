name: Checks

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: checks-${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

env:
  LITEBUS_TEST_DOCKER: '0'

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: npx --yes pnpm@12 test unit integration

  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The compatibility tests take released code from the history.
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: .ci/tools npx --yes pnpm@12 test check gate

  area:
    strategy:
      fail-fast: false
      matrix:
        area:
          [
            compatibility,
            packages,
            docs,
            transports,
            delivery,
            model,
            storage,
            bus,
            conditions,
            mysql,
            mysql-versions,
            mysql-faults,
            mysql-features,
            mariadb-features,
            postgres-19,
          ]
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The compatibility tests take released code from the history.
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: .ci/full ${{ matrix.area }}
