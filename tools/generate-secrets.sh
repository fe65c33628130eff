#!/bin/sh
# Usage: sh tools/generate-secrets.sh [FILE]
# For a new installation: replaces the example key and tokens in FILE (default .env) with random values.
# A missing FILE is created from .env.example, with random database passwords too. An existing FILE keeps its
# passwords, because PostgreSQL may already have been initialized with them.
set -eu
umask 077
file=${1:-.env}
random() { od -An -N24 -tx1 /dev/urandom | tr -d ' \n'; }

if [ -e "$file" ]; then
  text=$(cat "$file")
else
  text=$(sed -e "s/change-me-app/$(random)/" -e "s/change-me-system/$(random)/" \
    -e "s/=change-me\$/=$(random)/" "$(dirname "$0")/../.env.example")
fi
key=$(head -c 32 /dev/urandom | base64)
printf '%s\n' "$text" | sed \
  -e "/^[^#=]*SECRETS_KEY *[=:]/s|ZXhhbXBsZS1rZXktY2hhbmdlLW1lLWJlZm9yZS11c2U=|$key|" \
  -e "s/qt_change-me-operator/qt_$(random)/" -e "s/qt_change-me-demo/qt_$(random)/" \
  -e "s/qj_change-me-hidden/qj_$(random)/" -e "s/qj_change-me-demo/qj_$(random)/" \
  -e "s/change-me-simulator/$(random)/" >"$file.new"
mv "$file.new" "$file"
echo "Wrote $file. Keep a copy of SECRETS_KEY: backups cannot be decrypted without it."
