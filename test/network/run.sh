#!/usr/bin/env bash
# npm run test:network [-- jest arguments]
# Runs the suite in its own network, mount and PID namespaces. They have no route out, and end with this script.
# SANDBOX_SUITE names another Jest project to run there.
set -euo pipefail
cd "$(dirname "$0")/../.."

suite=${SANDBOX_SUITE:-network}
fail() { printf 'test:%s cannot run: %s\nSee test/network/README.md.\n' "$suite" "$*" >&2; exit 1; }
tools=${QUORATE_CACHE_DIR:-${XDG_CACHE_HOME:-$HOME/.cache}/quorate}/konnectivity
# Machines see /usr and /run/sandbox. These may be installed elsewhere.
shared=(node etcd kube-apiserver kube-controller-manager kube-scheduler kubelet kube-proxy kubectl)

if [ "$$" -ne 1 ] || [ "${1:-}" != --inside ]; then
  [ "$(uname)" = Linux ] && [ "$(id -u)" -eq 0 ] || fail 'it needs root on Linux.'
  missing=()
  for program in "${shared[@]}" coredns go ip nft wg wireguard-go containerd ctr runc busybox haproxy curl openssl unshare nsenter setpriv /usr/lib/cni/ptp; do
    command -v "$program" >/dev/null || missing+=("$program")
  done
  [ "${#missing[@]}" -eq 0 ] || fail "these programs are missing: ${missing[*]}."
  unshare --net --mount ip tuntap add mode tun || fail 'it needs network namespaces and /dev/net/tun.'
  setpriv --reuid 200000 unshare --user --net true || fail 'it needs unprivileged user namespaces.'
  # Without optimization, the first build takes about four CPU minutes. The two need different Kubernetes libraries.
  for module in test/network test/network/metrics-server; do
    CGO_ENABLED=0 GOBIN=$tools go install -C $module -gcflags='all=-N -l -dwarf=false' -ldflags='-s -w' tool ||
      fail "Go could not install the tools of $module/go.mod."
  done
  exec setpriv --pdeathsig KILL unshare --net --mount --ipc --pid --mount-proc --kill-child bash test/network/run.sh --inside "$@"
fi

trap 'exit 130' INT TERM
umask 022
mount -t tmpfs -o mode=755 sandbox /run
mkdir -p /run/sandbox/{bin,repository,konnectivity,images,hosts}
mkdir -m 1777 /run/tmp
mount --bind -o ro . /run/sandbox/repository
cp "$tools"/{server,agent,metrics-server} /run/sandbox/konnectivity
for program in "${shared[@]}"; do
  touch "/run/sandbox/bin/$program"
  mount --bind -o ro "$(command -v "$program")" "/run/sandbox/bin/$program"
done
# Machines run without host privileges, and need a tun device that they may open.
mknod -m 666 /run/tun c 10 200
mount --bind /run/tun /dev/net/tun
unset http_proxy https_proxy HTTP_PROXY HTTPS_PROXY
TMPDIR=/run/tmp node_modules/.bin/jest -i --forceExit --verbose "${@:2}" --selectProjects "$suite"
