#!/bin/sh
# Adds a Proxmox VE cluster to a running installation from tools/init.sh. See docs/tutorial.md.
set -eu
umask 077

usage() {
  cat <<END
Usage: sh tools/add-proxmox.sh URL... --addresses FIRST-LAST/PREFIX --gateway ADDRESS [OPTION...]

  URL                      https://HOST:8006; name several hosts of a cluster, so that one may be down
  --addresses              unused IPv4 addresses for the machines, such as 192.168.1.200-192.168.1.249/24
  --gateway                their default gateway
  --nameservers            their resolvers (default: the gateway)
  --storage                for disks (default: local-lvm)
  --worker-storage         for workers' disks, so that they cannot slow etcd (default: the same)
  --zeroed-storages        storages whose device zeroes a deleted disk's blocks, although Proxmox does not
  --worker-disk-rate       the MiB a second that each disk of a worker may read, and write; 0 removes the limit
  --worker-disk-iops       the same, in operations a second
  --worker-network-rate    the MiB a second that a worker may send, and receive; 0 removes the limit
  --memory-reserve         what each host keeps for itself, such as 16GiB or 10%,pve2=32GiB (default: 10%)
  --disk-overcommit        all disks may add up to this many times their storage's size (default: 1, or 2 without control planes)
  --cpu-type               the processor model, such as x86-64-v3 or host (default: x86-64-v2-AES)
  --iso-storage            for ISO images (default: quorate-iso)
  --pool                   the resource pool (default: quorate)
  --bridge                 the bridge or VNet (default: vmbr0)
  --vlan                   the VLAN tag
  --sdn-zone               the zone of a VNet (default: the one that it is in)
  --first-vm-id            the VM ID for the first address (default: 8000)
  --service-addresses      more unused addresses of that subnet, for clusters' load balancers, as FIRST-LAST
  --service-cidrs          networks that may reach those, and workers' NodePorts and ports 80 and 443
  --egress-cidrs           private networks that machines may reach, such as those of your mirrors
  --fingerprint            the certificates' SHA-256 fingerprints, instead of confirming them
  --accept-shared-network  offer workers although Proxmox does not isolate clusters

Separate the items of a list with commas. The API token is read from PROXMOX_TOKEN, or asked for.
A later run keeps the settings that it is not given.
END
}
fail() { printf 'add-proxmox: %s\n' "$*" >&2; exit 1; }
# Secrets are passed in the environment, because other users can read a command line.
quorate() {
  docker compose exec -T -e QUORATE_TOKEN -e QUORATE_ENDPOINT=http://127.0.0.1:8080 api \
    node bin/quorate.mjs "$@" --tenant platform </dev/null
}
is_serving() { docker compose ps api --format '{{.Health}}' | grep -qx healthy; }
are_connected() { [ "$(quorate provider list | grep -Ec '^(embedded|workers) +Healthy')" = 2 ]; }
wait_for() {
  tries=0
  until "$1"; do
    [ "$((tries += 1))" -lt 90 ] || return 1
    sleep 2
  done
}

shared=''
for argument in "$@"; do
  case $argument in
  -h | --help) usage; exit ;;
  --accept-shared-network) shared=$argument ;;
  esac
done
cd "$(dirname "$0")/.."
# shellcheck source=tools/env-file.sh
. ./tools/env-file.sh
[ ! -e .env ] || check_env
[ -e .env ] && [ -n "$(value_of LINK_URL)" ] || fail 'it needs an installation with LINK_URL. Run sh tools/init.sh ADDRESS first.'
[ "$#" -gt 0 ] || [ -n "$(value_of PROXMOX_URL)" ] || { usage >&2; exit 2; }

QUORATE_TOKEN=${QUORATE_TOKEN:-$(value_of OPERATOR_TOKEN)}
STORED_SETTINGS=$(print_env 'PROXMOX_[A-Z0-9_]*')
PROXMOX_TOKEN=${PROXMOX_TOKEN:-$(value_of PROXMOX_TOKEN)}
export QUORATE_TOKEN STORED_SETTINGS PROXMOX_TOKEN
[ -n "$(docker compose ps -q api)" ] || fail 'Quorate is not running. Start it: docker compose up -d'
wait_for is_serving || fail 'the API does not answer. See: docker compose logs api'
classes=$(quorate offered-class list 2>&1) ||
  fail "$classes
If OPERATOR_TOKEN was revoked, set QUORATE_TOKEN to the token of a platform admin."
docker compose exec -T api quorate-admin provider check-type proxmox embedded workers </dev/null ||
  fail 'nothing was changed. See "Run an agent yourself" in docs/how-to/proxmox.md.'

if [ -z "$PROXMOX_TOKEN" ]; then
  [ -t 0 ] || fail 'set PROXMOX_TOKEN to the API token, as USER@REALM!NAME=SECRET.'
  printf 'API token (USER@REALM!NAME=SECRET): ' >&2
  trap 'stty echo' EXIT
  trap 'exit 130' INT TERM
  stty -echo
  read -r PROXMOX_TOKEN
  stty echo
  echo >&2
fi
settings=$(docker compose exec -T -e PROXMOX_TOKEN -e STORED_SETTINGS api node dist/agent/add-proxmox/main.js "$@") ||
  fail 'nothing was changed.'

profiles=$(value_of COMPOSE_PROFILES)
profiles=$(printf '%s' "$profiles" | tr -d ' ')
case ,$profiles, in *,proxmox,*) ;; *) profiles=${profiles:+$profiles,}proxmox ;; esac
copy_env_without 'PROXMOX_[A-Z0-9_]*|COMPOSE_PROFILES' .env.proxmox
# They are sorted, so that a run without a change leaves the file as it is.
printf 'COMPOSE_PROFILES=%s\n%s\n' "$profiles" "$settings" | LC_ALL=C sort >>.env.proxmox
mv .env.proxmox .env

# The seed creates the provider workers, with a join token that does not expire.
operator=$(value_of OPERATOR_TOKEN)
hidden=$(value_of HIDDEN_PROVIDER_JOIN_TOKEN)
workers=$(value_of PROXMOX_WORKERS_JOIN_TOKEN)
SEED_JSON="{\"operatorToken\":\"$operator\",\"hiddenProviderJoinToken\":\"$hidden\",
  \"workerProvider\":{\"joinToken\":\"$workers\",\"isSimulated\":false}}" \
  docker compose exec -T -e SEED_JSON api node dist/app/seed.js </dev/null
docker compose up -d --no-deps proxmox proxmox-workers

wait_for are_connected || fail 'the agents did not connect. See: docker compose logs proxmox proxmox-workers'
printf '%s\n' "$classes" | grep -Eq '^[^ ]+ +workers ' ||
  quorate offered-class create small --provider workers --cpus 2 --memory-gib 4 --default-quota 10 ${shared:+"$shared"}
echo 'Proxmox now runs control planes (provider embedded) and workers (provider workers). Store the new .env off this host.'
