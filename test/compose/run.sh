#!/usr/bin/env bash
# npm run test:compose [-- jest arguments]
# Starts a Docker engine in namespaces that have no route out and end with this script, and runs the suite beside it.
# With COMPOSE_TEST_COMMAND, it runs that shell command instead.
set -euo pipefail
cd "$(dirname "$0")/../.."

fail() { printf 'test:compose cannot run: %s\nSee test/compose/README.md.\n0 passed, 1 failed\n' "$*" >&2; exit 1; }
cache=${QUORATE_CACHE_DIR:-${XDG_CACHE_HOME:-$HOME/.cache}/quorate}/compose

LAST_RELEASE=$(sed -nE "s/^const LAST_RELEASE = '(.*)';/\1/p" tools/previous-release.mjs)
export LAST_RELEASE

if [ "$$" -ne 1 ] || [ "${1:-}" != --inside ]; then
  [ "$(uname)" = Linux ] && [ "$(id -u)" -eq 0 ] || fail 'it needs root on Linux.'
  for program in debootstrap micromamba runc jq iptables ip wg wireguard-go etcd kubectl pebble certutil curl openssl; do
    command -v "$program" >/dev/null || fail "$program is missing."
  done
  bash test/compose/prepare.sh "$cache" || fail 'Docker or the stand-in images could not be prepared.'
  bash test/compose/cache-packages.sh "$LAST_RELEASE" || fail "the packages of this checkout and of $LAST_RELEASE could not be cached."
  exec setpriv --pdeathsig KILL unshare --net --mount --ipc --uts --pid --mount-proc --kill-child bash test/compose/run.sh --inside "$@"
fi

trap 'exit 130' INT TERM
umask 022
unset http_proxy https_proxy HTTP_PROXY HTTPS_PROXY NODE_EXTRA_CA_CERTS SSL_CERT_FILE CURL_CA_BUNDLE
mount -t tmpfs -o mode=755 sandbox /run
mkdir -p /run/{bin,docker-config,etc/{upper,work}}
mkdir -m 1777 /run/tmp
# Docker writes to /etc and /opt, and would change the kernel's settings and the cgroups of the real host.
mount -t overlay -o lowerdir=/etc,upperdir=/run/etc/upper,workdir=/run/etc/work overlay /etc
for path in /proc/sys/{kernel,vm,fs} $(findmnt -nlR -o TARGET /sys/fs/cgroup); do
  mountpoint -q "$path" || mount --bind "$path" "$path"
  mount -o remount,bind,ro "$path"
done
rm -f /etc/hosts /etc/resolv.conf
printf '127.0.0.1 localhost\n192.0.2.1 quorate.example.com\n' >/etc/hosts
echo 'nameserver 192.0.2.2' >/etc/resolv.conf

# This namespace is the LAN. Docker has the namespace "host".
ip link set lo up
ip netns add host
ip link add lan up type veth peer eth0 netns host
ip address add 192.0.2.2/24 dev lan
ip -n host address add 192.0.2.1/24 dev eth0
ip -n host link set lo up
ip -n host link set eth0 up

REAL_RUNC=$(command -v runc) NPM_CACHE=$(npm config get cache)
sed -e "s|@RUNC@|$REAL_RUNC|" -e "s|@NPM_CACHE@|$NPM_CACHE|" test/compose/support/runc.sh >/run/bin/runc
chmod +x /run/bin/runc
echo "{\"cliPluginsExtraDirs\": [\"$cache/docker/usr/libexec/docker/cli-plugins\"]}" >/run/docker-config/config.json
echo {} >/run/docker-config/daemon.json
export PATH=/run/bin:$cache/docker/usr/bin:$cache/docker/usr/sbin:$PATH DOCKER_CONFIG=/run/docker-config TMPDIR=/run/tmp

# Only images and the build cache are kept from an earlier run.
rm -rf "$cache"/data/{containers,network,volumes}
# shellcheck disable=SC2016 # The inner shell expands it.
nsenter --net=/run/netns/host unshare --mount --propagation slave sh -c \
  'mount -t tmpfs opt /opt && exec dockerd --data-root "$1" --config-file /run/docker-config/daemon.json' sh "$cache/data" >"$cache/dockerd.log" 2>&1 &
for _ in $(seq 60); do docker info >/dev/null 2>&1 && break || sleep 1; done
docker info >/dev/null || fail "Docker did not start: see $cache/dockerd.log."
# Compose would run an image of an earlier working tree, which has the same name.
docker images -q 'quorate*' | sort -u | xargs -r docker rmi -f >/dev/null
bash test/compose/support/stand-ins.sh "$cache/root" "$LAST_RELEASE"

if [ -n "${COMPOSE_TEST_COMMAND:-}" ]; then
  bash -c "$COMPOSE_TEST_COMMAND"
else
  node_modules/.bin/jest -i --forceExit --verbose "${@:2}" --selectProjects compose
fi
