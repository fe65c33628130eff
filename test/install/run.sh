#!/usr/bin/env bash
# npm run test:install [-- jest arguments]
# Builds the image, and then runs the suite in the namespaces of the network tests.
set -euo pipefail
cd "$(dirname "$0")/../.."

fail() { printf 'test:install cannot run: %s\nSee test/install/README.md.\n0 passed, 1 failed\n' "$*" >&2; exit 1; }
cache=${QUORATE_CACHE_DIR:-${XDG_CACHE_HOME:-$HOME/.cache}/quorate}/image

[ "$(uname)" = Linux ] && [ "$(id -u)" -eq 0 ] || fail 'it needs root on Linux.'
programs=(buildah conntrack helm)
[ "${INSTALL_TEST_PULL:-}" = true ] || programs+=(debootstrap micromamba etcd)
for program in "${programs[@]}"; do command -v "$program" >/dev/null || fail "$program is missing."; done
bash test/install/build-image.sh "$cache" || fail 'the image was not built.'
INSTALL_TEST_IMAGE=$cache/image.tar SANDBOX_SUITE=install exec bash test/network/run.sh "$@"
