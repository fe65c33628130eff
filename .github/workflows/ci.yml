name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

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
        run: echo "names=$(.ci/run --stages push | cut -d' ' -f1 | jq -Rnc '[inputs]')" >> "$GITHUB_OUTPUT"

  stage:
    name: ${{ matrix.stage }} (Node ${{ matrix.node }})
    needs: stages
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        stage: ${{ fromJSON(needs.stages.outputs.names) }}
        node: [24]
        include:
          - { node: 24, image: 'docker.io/library/node:24.24.0-bookworm' }
          - { stage: test, node: 20, image: 'docker.io/library/node:20.20.2-bookworm' }
          - { stage: test, node: 22, image: 'docker.io/library/node:22.24.0-bookworm' }
    # .ci/run installs Debian packages. The contract and network suites need root, namespaces and IPv6.
    container:
      image: ${{ matrix.image }}
      options: --privileged --init --sysctl net.ipv6.conf.all.disable_ipv6=0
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

  # The README's commands, on a fresh clone.
  macos:
    runs-on: macos-15
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24
      - name: npm start
        timeout-minutes: 15
        run: |
          log=$RUNNER_TEMP/start.log
          npm start > >(tee "$log") 2>&1 &
          pid=$!
          trap 'kill "$pid" && wait "$pid" || true' EXIT
          until grep -qs 'Quorate is ready' "$log"; do
            kill -0 "$pid"
            sleep 2
          done
          bin/quorate.mjs cluster create demo-xs --recommended --wait
      - run: npm test
        if: ${{ !cancelled() }}
      - run: npm run test:rest
        if: ${{ !cancelled() }}
