name: Release

on:
  workflow_dispatch:
    inputs:
      channel:
        description: stable publishes the versions committed on main, canary a snapshot of the changesets
        type: choice
        options: [canary, stable]

permissions:
  contents: read

concurrency: release

jobs:
  checks:
    if: inputs.channel == 'canary' || github.ref == 'refs/heads/main'
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The compatibility tests take released code from the history.
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: .ci/release

  publish:
    needs: checks
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    environment: npm
    permissions:
      contents: write # Tags.
      id-token: write # Trusted publishing and provenance.
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: ./.github/actions/setup
      - if: inputs.channel == 'canary'
        run: npx --yes pnpm@12 release:prepare canary --no-checks
      - name: Publish
        env:
          CHANNEL: ${{ inputs.channel }}
          LITEBUS_TEST_DOCKER: '0'
          # npm accepts provenance only from public repositories.
          pnpm_config_provenance: ${{ !github.event.repository.private }}
        run: |
          git config user.name 'github-actions[bot]'
          git config user.email 'github-actions[bot]@users.noreply.github.com'
          .ci/tools npx --yes pnpm@12 release:publish "$CHANNEL"
      - name: Push the tags of the published packages
        if: ${{ !cancelled() && inputs.channel == 'stable' }}
        run: git push origin --tags
