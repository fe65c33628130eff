#!/bin/sh
# Builds the provider and installs it where OpenTofu and Terraform look for local providers.
#   install.sh [MIRROR]   default: ~/.terraform.d/plugins
set -eu
mirror=${1:-$HOME/.terraform.d/plugins}
mkdir -p "$mirror"
mirror=$(cd "$mirror" && pwd)
cd "$(dirname "$0")"

version=$(sed -n 's/^  "version": "\(.*\)",$/\1/p' ../../package.json)
target="$mirror/quorate.local/quorate/quorate/$version/$(go env GOOS)_$(go env GOARCH)"
export CGO_ENABLED=0
# The generator runs here, whatever the target platform.
GOOS='' GOARCH='' go generate ./...
go build -ldflags "-s -w -X quorate/terraform-provider/internal/api.Version=$version" -o "$target/terraform-provider-quorate_v$version$(go env GOEXE)" .
echo "Installed the provider in $target"
