#!/usr/bin/env bash
# Builds the Dockerfile with buildah, and writes the image to image.tar in the given directory.
# The directory also keeps the layers and the stand-ins for the base images.
set -euo pipefail
cd "$(dirname "$0")/../.."
mkdir -p "$1"
cache=$(realpath "$1")

buildah() { command buildah --root "$cache/storage" --runroot "$cache/run" --storage-driver overlay "$@"; }

# Creates an image once, from the directory that a function fills.
stand_in() { # image function
  if buildah inspect --type image "$1" >/dev/null 2>&1; then return; fi
  echo "Creating $1."
  local container
  container=$(buildah from scratch)
  "$2" "$(buildah mount "$container")"
  buildah config --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$container"
  buildah commit --quiet --rm "$container" "$1" >/dev/null
}

debian_with_node() { # root
  debootstrap --variant=minbase bookworm "$1" >"$cache/debootstrap.log" || { tail "$cache/debootstrap.log" >&2; return 1; }
  rm -rf "$1"/var/cache/apt/archives/*.deb "$1"/var/lib/apt/lists/* "$1"/usr/share/{doc,locale,man}/*
  micromamba create -q -y -p "$1/opt/node" --relocate-prefix /opt/node --override-channels -c conda-forge "nodejs=$node_major"
  rm -rf "$1/opt/node/include"
  ln -s /opt/node/bin/{node,npm} "$1/usr/local/bin"
  chroot "$1" useradd --uid 1000 --create-home node
  # npm in the build uses the same registry and trusts the same CAs as npm here.
  install -D "${NODE_EXTRA_CA_CERTS:-/etc/ssl/certs/ca-certificates.crt}" "$1/opt/node/etc/ca.crt"
  printf 'registry=%s\ncafile=/opt/node/etc/ca.crt\ncache=/var/cache/npm\nprefer-offline=true\n' "$(npm config get registry)" >"$1/opt/node/etc/npmrc"
}

# Before 3.5, etcdctl has the commands of etcdutl.
installed_etcd() { # root
  install -D "$(command -v etcd)" "$1/usr/local/bin/etcd"
  install -D "$(command -v etcdutl || command -v etcdctl)" "$1/usr/local/bin/etcdutl"
}

flags=(--layers --isolation chroot --format docker --volume "$(npm config get cache):/var/cache/npm")
# npm opens more files than the 1,024 that buildah allows by default.
flags+=(--ulimit "nofile=$(ulimit -Hn):$(ulimit -Hn)")
if [ "${INSTALL_TEST_PULL:-}" != true ]; then
  node_major=$(sed -nE 's/^ARG NODE_IMAGE=.*node:([0-9]+).*/\1/p' Dockerfile)
  stand_in "localhost/stand-in-node:$node_major" debian_with_node
  stand_in localhost/stand-in-etcd installed_etcd
  flags+=(--pull-never --build-arg "NODE_IMAGE=localhost/stand-in-node:$node_major")
  while read -r name; do flags+=(--build-arg "$name=localhost/stand-in-etcd"); done < <(grep -oP '^ARG \KETCD_\w+' Dockerfile)
fi
buildah bud "${flags[@]}" --iidfile "$cache/built" --tag localhost/quorate .
if ! cmp -s "$cache/built" "$cache/exported"; then
  rm -f "$cache/image.tar" "$cache/exported"
  buildah push --quiet localhost/quorate "docker-archive:$cache/image.tar:localhost/quorate:latest"
  cp "$cache/built" "$cache/exported"
fi
