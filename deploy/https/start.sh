#!/bin/sh
# Starts Caddy in the https container of docker-compose.yml, with the certificate source that TLS_MODE names.
set -eu
: "${PUBLIC_ADDRESS:?is not set. Run: sh tools/init.sh --help}" "${TLS_MODE:?must be local, acme or own}"
umask 077
printf '%s\n' "$TLS_ROOT_CERT" >/run/root/root.crt
printf '%s\n' "$TLS_ROOT_KEY" >/run/root/root.key
unset TLS_ROOT_KEY
# A private ACME server is reached with a certificate from the private CA.
export SSL_CERT_DIR=/run/root XDG_DATA_HOME=/data
# Only the ACME server is reached over https://, so requests to Quorate's roles stay direct.
if [ -n "${OUTBOUND_PROXY:-}" ]; then
  export HTTPS_PROXY="$OUTBOUND_PROXY" NO_PROXY="${OUTBOUND_NO_PROXY:-}"
fi
exec caddy run --adapter caddyfile --config "/etc/quorate/$TLS_MODE.caddyfile"
