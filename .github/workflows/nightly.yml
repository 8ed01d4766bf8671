name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  full:
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The compatibility tests take released code from the history.
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: .ci/full --shard=${{ matrix.shard }}/12

  long:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    env:
      LITEBUS_TEST_RABBITMQ: '' # Ubuntu's RabbitMQ 3. The checks run on 4.
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The compatibility tests take released code from the history.
          persist-credentials: false
      - uses: ./.github/actions/setup
      - name: Install RabbitMQ 3
        # The tests start their own nodes, which they can administer without root.
        run: |
          sudo apt-get update
          sudo apt-get install --yes rabbitmq-server
          sudo systemctl stop rabbitmq-server
      - run: .ci/tools npx --yes pnpm@12 test:long
