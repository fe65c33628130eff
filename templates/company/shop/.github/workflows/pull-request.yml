name: Pull request
on: pull_request
permissions:
  contents: read
  id-token: write
env:
  QUORATE_ENDPOINT: https://quorate.example.com
  QUORATE_TENANT: shop
  QUORATE_ID_TOKEN: github
  CLUSTER: pr-${{ github.event.number }}
  TTL: 4h
jobs:
  preview:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - name: Install the CLI
        run: |
          curl -fsS -o "$RUNNER_TEMP/quorate" "$QUORATE_ENDPOINT/api/v1/client-setup/quorate"
          chmod +x "$RUNNER_TEMP/quorate"
          echo "$RUNNER_TEMP" >> "$GITHUB_PATH"
      - name: Preview the clusters
        run: quorate template diff -f clusters
      - name: Create or extend the pull request's cluster
        run: |
          if quorate cluster get "$CLUSTER" > /dev/null 2>&1; then
            quorate cluster extend "$CLUSTER" --ttl "$TTL"
          else
            quorate cluster create "$CLUSTER" --size xs --ttl "$TTL" --label stage=preview --wait
          fi
