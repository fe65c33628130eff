#!/usr/bin/env bash
# check-images.sh [IMAGE...]: checks that each pinned image, and each given one, is published. It needs only Docker's
# client and pulls nothing. It asks for every image, and exits with 1 if any cannot be read.
set -euo pipefail
cd "$(dirname "$0")/.."

pinned() {
  sed -n 's/^FROM  *\([^ ]*\).*/\1/p' .github/images/*/Dockerfile
  # The others are built here, or are YAML aliases.
  sed -n 's/^ *image:  *\([a-z][^ ]*\).*/\1/p' docker-compose.yml | grep -v '^quorate'
}

failed=0
for image in $(pinned) "$@"; do
  if error=$(docker manifest inspect "$image" 2>&1 >/dev/null); then
    echo "ok      $image"
  else
    echo "FAILED  $image: $error"
    failed=$((failed + 1))
  fi
done

if [ "$failed" -gt 0 ]; then
  echo "Images that cannot be read: $failed. If one is not published, see \"Update an image\" in RELEASING.md." >&2
  exit 1
fi
