#!/bin/sh
# Writes .env for a production installation on this host. It needs only Docker, with Compose 2.26 or later. See docs/how-to/deploy.md.
set -eu
umask 077

usage() {
  cat <<END
Usage: sh tools/init.sh ADDRESS STORE [--tls acme|local|own] [--acme-directory URL] [--root FILE]

  ADDRESS           the DNS name or IPv4 address at which users and machines reach this host
  --tls acme        certificates from Let's Encrypt; the default for a name
  --tls local       certificates from a new CA of this installation; the default for an IP address
  --tls own         your certificate in tls/server.crt, and its key in tls/server.key
  --acme-directory  another ACME server than Let's Encrypt
  --root            the root certificate of your own or your ACME server's CA, if it is not a public one

STORE is where backups are kept:
  --backup-bucket NAME    an existing S3 bucket. The script reads BACKUP_BUCKET_ENDPOINT, BACKUP_BUCKET_REGION,
                          BACKUP_BUCKET_ACCESS_KEY_ID and BACKUP_BUCKET_SECRET_ACCESS_KEY from its environment.
  --backup-dir DIRECTORY  a directory on storage that outlives this host, such as a network mount
  --backups-on-this-host  a Docker volume, which is lost together with the database
END
}
fail() { printf 'init: %s\n' "$*" >&2; exit 1; }
matches() { [ "$(printf '%s' "$1" | grep -Ecx "$2")" = 1 ] && [ "$(printf '%s' "$1" | wc -l)" -eq 0 ]; }
# Replaces the line of a variable in the new file, or adds one.
set_value() {
  LINE="$1=$2" awk -v name="$1=" 'index($0, name) == 1 { print ENVIRON["LINE"]; found = 1; next } { print }
    END { if (!found) print ENVIRON["LINE"] }' "$draft" >"$draft.new"
  mv "$draft.new" "$draft"
}

feed=https://dl.k8s.io/release
address='' mode='' directory='' root='' store='' place=''
while [ "$#" -gt 0 ]; do
  case $1 in
  -h | --help) usage; exit ;;
  --tls | --acme-directory | --root)
    [ "$#" -gt 1 ] || fail "$1 needs a value."
    case $1 in
    --tls) mode=$2 ;;
    --acme-directory) directory=$2 ;;
    --root)
      grep -qs 'BEGIN CERTIFICATE' "$2" || fail "--root: $2 is not a certificate in PEM."
      root=$(tr -d '\r' <"$2" | sed -n '/BEGIN CERTIFICATE/,/END CERTIFICATE/{s/^[^-A-Za-z0-9+/=]*//;s/$/\\n/;p;}' | tr -d '\n')
      ;;
    esac
    shift
    ;;
  --backup-bucket | --backup-dir | --backups-on-this-host)
    [ -z "$store" ] || fail 'give only one store for backups.'
    store=$1
    if [ "$store" != --backups-on-this-host ]; then
      [ "$#" -gt 1 ] || fail "$1 needs a value."
      place=$2
      shift
    fi
    ;;
  -*) fail "unknown option $1. See: sh tools/init.sh --help" ;;
  *) [ -z "$address" ] || fail 'give only one address.'; address=$(printf '%s' "$1" | tr '[:upper:]' '[:lower:]') ;;
  esac
  shift
done
[ -n "$address" ] || { usage >&2; exit 2; }
cd "$(dirname "$0")/.."
# shellcheck source=tools/env-file.sh
. ./tools/env-file.sh

check_address() {
  octet='(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])'
  label='[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?'
  case $address in
  localhost | *.localhost | 127.*.*.* | 0.0.0.0) fail "other hosts cannot reach $address. To try Quorate here, see the lab profile in docs/how-to/deploy.md." ;;
  *:*:*) fail "$address is not supported: give a DNS name or an IPv4 address, without a scheme or a port." ;;
  esac
  if matches "$address" "($octet\.){3}$octet"; then
    : "${mode:=local}"
  elif matches "$address" "($label\.)*$label" && ! matches "$address" '[0-9.]+'; then
    : "${mode:=acme}"
  else
    fail "$address is not supported: give a DNS name or an IPv4 address, without a scheme or a port."
  fi
}

check_certificate_source() {
  [ "$mode" = acme ] || [ -z "$directory" ] || fail '--acme-directory needs --tls acme.'
  case $mode in
  local) [ -z "$root" ] || fail '--root needs --tls own or --tls acme.' ;;
  own) [ -s tls/server.crt ] && [ -s tls/server.key ] || fail 'put your certificate chain in tls/server.crt and its key in tls/server.key.' ;;
  acme)
    if [ -z "$directory" ] && matches "$address" '[^.]*|[0-9.]+|.*\.(internal|local|lan|home|arpa|test)'; then
      fail "Let's Encrypt cannot issue a certificate for $address. Add --tls local, --tls own or --acme-directory."
    fi
    : "${directory:=https://acme-v02.api.letsencrypt.org/directory}"
    matches "$directory" 'https://[A-Za-z0-9._:/-]+' || fail '--acme-directory must be an https:// URL.'
    ;;
  *) fail '--tls must be acme, local or own.' ;;
  esac
  # The limit of TLS_ROOT_CERT, with one more character for each escaped line break.
  [ "${#root}" -le 865 ] || fail "--root does not fit the machines' kernel command line. Give one certificate with an ECDSA key, or use --tls local."
}

bucket_settings='BACKUP_BUCKET_ENDPOINT BACKUP_BUCKET_REGION BACKUP_BUCKET_ACCESS_KEY_ID BACKUP_BUCKET_SECRET_ACCESS_KEY'
check_store() {
  case $store in
  '') fail 'choose where backups are kept: --backup-bucket NAME, --backup-dir DIRECTORY or --backups-on-this-host. See: sh tools/init.sh --help' ;;
  --backup-bucket)
    matches "$place" '[A-Za-z0-9][A-Za-z0-9._-]*' || fail '--backup-bucket needs the name of a bucket, without s3:// or a path.'
    for name in $bucket_settings; do
      value=$(printenv "$name" || true)
      [ -z "$value" ] || matches "$value" "[^']+" || fail "$name cannot contain a quote or a line break."
    done
    ;;
  --backup-dir)
    matches "$place" '/[A-Za-z0-9._/-]+' || fail '--backup-dir needs an absolute path of letters, digits and ._-'
    [ -d "$place" ] || fail "--backup-dir: $place is not a directory."
    [ -n "$(find "$place/." -prune \( -user 1000 -o -perm -0003 \))" ] ||
      fail "Quorate runs as user 1000, which cannot write to $place. Run: chown 1000 $place"
    ;;
  esac
}

write_store() {
  case $store in
  --backup-dir) set_value BACKUP_VOLUME "$place" ;;
  --backup-bucket)
    set_value BACKUP_BUCKET "$place"
    for name in $bucket_settings; do
      value=$(printenv "$name" || true)
      [ -z "$value" ] || set_value "$name" "'$value'"
    done
    ;;
  esac
}

write_settings() {
  draft=.env.init
  rm -f "$draft"
  trap 'rm -f "$draft" "$draft.new"' EXIT
  sh tools/generate-secrets.sh "$draft" >/dev/null
  for name in DEMO_TOKEN DEMO_PROVIDER_JOIN_TOKEN SIMULATOR_TOKEN; do set_value $name ''; done
  set_value COMPOSE_PROFILES https,link,discovery
  set_value PUBLIC_ADDRESS "$address"
  set_value PUBLIC_URL "https://$address"
  set_value LINK_URL "https://$address"
  set_value EMBEDDED_DISCOVERY_URL "https://$address/"
  set_value KUBE_GATEWAY_ADDRESS "$address:8443"
  set_value TALOS_PROXY_ADDRESS "$address:50000"
  set_value PROVIDER_NAMES "$address"
  set_value PUBLISH_ON 0.0.0.0
  set_value GRPC_PUBLISH_ON 127.0.0.1
  set_value KUBE_GATEWAY_CLUSTER_PORTS none
  set_value GATEWAY_PUBLISHED_PORTS 8443
  set_value TRUSTED_PROXIES 172.30.80.251/32
  set_value TENANT_MACHINE_NETWORKS public
  set_value IMAGE_FACTORY_URL https://factory.talos.dev
  set_value KUBERNETES_RELEASES_URL "$feed"
  write_store
  set_value TLS_MODE "$mode"
  set_value ACME_DIRECTORY "$directory"
  [ -z "$root" ] || set_value TLS_ROOT_CERT "\"$root\""
  if [ "$mode" = local ]; then
    echo 'Building the image, to create the local CA. This takes a few minutes.' >&2
    docker compose --env-file "$draft" build migrate >&2
    ca=$(docker run --rm --network none quorate:local node dist/app/admin/main.js ca create-local "$address")
    for name in TLS_ROOT_CERT TLS_ROOT_KEY; do set_value $name "$(printf '%s\n' "$ca" | sed -n "s/^$name=//p")"; done
  fi
  mv "$draft" .env
}

if [ -e .env ]; then
  check_env
  known=$(value_of PUBLIC_ADDRESS)
  why="Machines store the installation's addresses and CA, and a change would reboot control planes."
  [ -n "$known" ] || fail ".env was not written by this script, and is left as it is. $why If it has never been used, remove it."
  [ "$known" = "$address" ] || fail "this installation has the address $known. $why"
  for pair in "TLS_MODE $mode" "ACME_DIRECTORY $directory" "TLS_ROOT_CERT $root"; do
    [ -z "${pair#* }" ] || [ "${pair#* }" = "$(value_of "${pair%% *}")" ] || fail "this installation has another ${pair%% *}. $why"
  done
  case $store in
  --backup-bucket) setting=BACKUP_BUCKET ;;
  --backup-dir) setting=BACKUP_VOLUME ;;
  *) setting='' ;;
  esac
  [ -z "$setting" ] || [ "$place" = "$(value_of "$setting")" ] || fail "this installation keeps its backups elsewhere. To change that, set $setting in .env."
  echo '.env exists already, and was not changed.'
  [ -n "$(value_of KUBERNETES_RELEASES_URL)" ] ||
    echo "The feed of Kubernetes patch releases is off. To turn it on, set KUBERNETES_RELEASES_URL=$feed in .env."
else
  check_address
  check_certificate_source
  check_store
  docker compose version >/dev/null 2>&1 && docker info >/dev/null 2>&1 || fail 'it needs Docker with Compose, and permission to use it.'
  if docker volume inspect quorate_postgres >/dev/null 2>&1; then
    fail 'the volume quorate_postgres holds an installation, whose data new secrets could not read. Put its .env back.'
  fi
  write_settings
  echo 'Wrote .env.'
fi

certificate=$(value_of TLS_ROOT_CERT)
fingerprint=$(printf '%s\n' "$certificate" | sed -e 's/-----[A-Z ]*-----//g' -e 's/\\n//g')
[ -z "$fingerprint" ] || fingerprint=$(printf '%s' "$fingerprint" | base64 -d | sha256sum | cut -c1-64)
cat <<END

1. Open these ports: TCP 80, 443, 8081, 8443 and 50000, and UDP 50180.
2. Start Quorate: docker compose up -d
3. Sign in at https://$address with the operator token: grep ^OPERATOR_TOKEN= .env
4. Store a copy of .env off this host. No backup can be read without it.
END
[ -z "$fingerprint" ] || cat <<END

The installation has a private CA. Give its users this SHA-256 fingerprint (see docs/how-to/https.md):
  quorate login https://$address --ca-fingerprint $fingerprint
END
