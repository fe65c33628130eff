#!/usr/bin/env bash
# Builds the files of a release into release/. It publishes nothing; .github/workflows/release.yml does.
#   tools/release.sh IMAGE [ARCHITECTURE...]   IMAGE is the repository that the chart names; default: amd64 arm64
# It needs Node, Docker, Helm, Go and zip. RELEASE_PARTS names some of: image chart package terraform images.
set -euo pipefail
cd "$(dirname "$0")/.."
image=${1:?Usage: tools/release.sh IMAGE [ARCHITECTURE...]}
architectures=("${@:2}")
[ "${#architectures[@]}" -gt 0 ] || architectures=(amd64 arm64)
version=$(node -p 'require("./package.json").version')
out=$PWD/release
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
mkdir -p "$out"

build_image() {
  for architecture in "${architectures[@]}"; do
    docker build --platform "linux/$architecture" --tag "$image:$version-$architecture" .
    docker save "$image:$version-$architecture" | gzip -1 >"$out/quorate-image-$version-$architecture.tar.gz"
  done
}

build_chart() {
  cp -r deploy/helm/quorate "$scratch/chart"
  sed -i -e '/# Build the Dockerfile/d' -e "s|^  repository: localhost/quorate\$|  repository: $image|" "$scratch/chart/values.yaml"
  grep -q "repository: $image" "$scratch/chart/values.yaml"
  helm package "$scratch/chart" --version "$version" --app-version "$version" --destination "$scratch"
  mv "$scratch/quorate-$version.tgz" "$out/quorate-chart-$version.tgz"
}

build_package() {
  npm pack --pack-destination "$out" --loglevel warn
  cp dist/bundle/quorate "$out/quorate"
}

# The archives have the names that a packed filesystem mirror expects.
build_terraform() {
  for system in ${RELEASE_SYSTEMS:-linux darwin windows}; do
    for architecture in "${architectures[@]}"; do
      GOOS=$system GOARCH=$architecture sh deploy/terraform-provider/install.sh "$scratch/mirror"
      zip -qj "$out/terraform-provider-quorate_${version}_${system}_$architecture.zip" "$scratch"/mirror/*/*/*/*/"${system}_$architecture"/*
    done
  done
}

build_images() {
  node tools/setup.mjs server
  node tools/list-images.mjs >"$out/images.txt"
}

for part in ${RELEASE_PARTS:-image chart package terraform images}; do "build_$part"; done
(cd "$out" && rm -f SHA256SUMS && sha256sum -- * >"$scratch/sums" && mv "$scratch/sums" SHA256SUMS)
echo "Built release $version in $out"
