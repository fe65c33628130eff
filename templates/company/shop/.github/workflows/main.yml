name: Sync
on:
  push:
    branches: [main]
concurrency: sync
permissions:
  contents: read
  id-token: write
env:
  QUORATE_ENDPOINT: https://quorate.example.com
  QUORATE_TENANT: shop
  QUORATE_ID_TOKEN: github
jobs:
  sync:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - name: Install the CLI
        run: |
          curl -fsS -o "$RUNNER_TEMP/quorate" "$QUORATE_ENDPOINT/api/v1/client-setup/quorate"
          chmod +x "$RUNNER_TEMP/quorate"
          echo "$RUNNER_TEMP" >> "$GITHUB_PATH"
      - name: Sync the clusters
        run: quorate template sync -f clusters --wait
