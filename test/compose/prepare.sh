#!/usr/bin/env bash
# Fills the given directory, once, with Debian 13's Docker and Compose, and with one root file system for all stand-in images.
set -euo pipefail
cache=$1
mkdir -p "$cache"

# Debian 12's Docker is too old for Compose 2. These packages run on it when they are only unpacked.
fetch_docker() {
  local apt=$cache/apt mirror
  # shellcheck disable=SC2016 # apt expands it.
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Origin: Debian' 'Label: Debian' | sort -u | sed -n 1p)
  mkdir -p "$apt/lists/partial"
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror trixie main" >"$apt/sources.list"
  local options=(-qq -o "Dir::Etc::SourceList=$apt/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::State::Lists=$apt/lists" -o "Dir::Cache=$apt" -o APT::Sandbox::User=root)
  apt-get "${options[@]}" update
  (cd "$apt" && apt-get "${options[@]}" download {docker.io,docker-cli,docker-compose,docker-buildx,containerd}/trixie)
  for package in "$apt"/*.deb; do dpkg -x "$package" "$cache/docker.new"; done
  rm -r "$apt"
  mv "$cache/docker.new" "$cache/docker"
}

# The packages that the Dockerfile installs are already there, so its apt-get needs no network.
create_root() {
  local root=$cache/root.new node packages
  rm -rf "$root"
  node=$(sed -nE 's/^ARG NODE_IMAGE=.*node:([0-9]+).*/\1/p' Dockerfile)
  packages=$(sed -nE 's/.*apt-get install -y --no-install-recommends (.*) \\$/\1/p' Dockerfile | tr ' ' ,)
  debootstrap --variant=minbase --include="$packages" bookworm "$root" >"$cache/debootstrap.log"
  rm -rf "$root"/var/cache/apt/archives/*.deb "$root"/var/lib/apt/lists/* "$root"/usr/share/{doc,locale,man}/*
  : >"$root/etc/apt/sources.list"
  micromamba create -q -y -p "$root/opt/programs" --relocate-prefix /opt/programs --always-copy --override-channels -c conda-forge \
    "nodejs=$node" postgresql=18 redis-server=7 caddy=2.11
  rm -rf "$root/opt/programs/include"
  ln -s /opt/programs/bin/{node,npm,postgres,initdb,pg_isready,redis-server,redis-cli,caddy} "$root/usr/local/bin"
  install "$(command -v etcd)" "$root/usr/local/bin/etcd"
  # Before 3.5, etcdctl has the commands of etcdutl.
  install "$(command -v etcdutl || command -v etcdctl)" "$root/usr/local/bin/etcdutl"
  chroot "$root" useradd --uid 1000 --create-home node
  printf 'registry=%s\ncache=/var/cache/npm\noffline=true\n' "$(npm config get registry)" >"$root/opt/programs/etc/npmrc"
  mv "$root" "$cache/root"
}

[ -d "$cache/docker" ] || fetch_docker
[ -d "$cache/root" ] || create_root
