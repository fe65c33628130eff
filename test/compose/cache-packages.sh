#!/usr/bin/env bash
# Fills npm's cache with all that `npm ci` reads for the working tree and for a release. Their images are built offline.
#   cache-packages.sh COMMIT
set -euo pipefail
files=(package.json package-lock.json .npmrc)
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

install_from_tar() {
  tar -x -C "$scratch"
  (cd "$scratch" && npm ci --ignore-scripts --include=dev --loglevel=error)
}

tar -c "${files[@]}" | install_from_tar
git archive "$1" "${files[@]}" | install_from_tar
