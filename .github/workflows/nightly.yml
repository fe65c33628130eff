# Every stage of .ci/run, with the long form of each suite; coverage; and audits of the dependencies and the images.
name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  stages:
    runs-on: ubuntu-24.04
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - id: list
        run: echo "names=$(.ci/run --stages | cut -d' ' -f1 | jq -Rnc '[inputs]')" >> "$GITHUB_OUTPUT"

  coverage:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24
      - run: npm run test:all -- --coverage
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: coverage
          path: coverage

  audit:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24
      - run: npm audit --omit=dev --package-lock-only

  # RELEASING.md says which findings fail this job.
  images:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
      - run: micromamba create --yes --prefix "$RUNNER_TEMP/grype" --channel conda-forge grype=0.110.0
      - run: node tools/setup.mjs server
      - run: node tools/list-images.mjs > "$RUNNER_TEMP/images.txt"
      - run: docker build --tag quorate:scan .
      - name: Scan each image
        run: PATH="$RUNNER_TEMP/grype/bin:$PATH" node tools/scan-images.mjs "$RUNNER_TEMP/images.txt" quorate:scan

  stage:
    name: ${{ matrix.stage }}
    needs: stages
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        stage: ${{ fromJSON(needs.stages.outputs.names) }}
    env:
      QUORATE_SOAK: '1'
      NETWORK_TEST_LONG: 'true'
    # .ci/run installs Debian packages. The contract and network suites need root, namespaces and IPv6.
    container:
      image: docker.io/library/node:24.24.0-bookworm
      options: --privileged --init --sysctl net.ipv6.conf.all.disable_ipv6=0
      # The install and compose stages keep image layers there, and overlayfs cannot use the container's own overlay.
      volumes:
        - /mnt/cache:/github/home/.cache
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # The upgrade stage builds the last release from its commit.
          fetch-depth: 0
      # The checkout belongs to the runner's user, and the container runs as root.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
      - run: .ci/run "$STAGE"
        env:
          STAGE: ${{ matrix.stage }}
