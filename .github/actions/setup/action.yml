name: Set up
description: Installs Node, Java, micromamba and the dependencies of the workspace
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v7
      with:
        node-version: 26
        package-manager-cache: false
    - uses: actions/setup-java@v6
      with:
        distribution: temurin
        java-version: 25
    - uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
    - run: npx --yes pnpm@12 install --frozen-lockfile
      shell: bash
