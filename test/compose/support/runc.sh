#!/bin/sh
# Runs containers in the caller's cgroups and without limits, because the sandbox may not change those of the host.
# Steps of an image build also get npm's cache, in place of a network. run.sh fills in the two paths.
previous=''
for argument; do
  if [ "$previous" = --bundle ] && [ -f "$argument/config.json" ]; then
    case $argument in
    */buildkit/*) mounts='[{"destination": "/var/cache/npm", "type": "bind", "source": "@NPM_CACHE@", "options": ["bind"]}]' ;;
    *) mounts='[]' ;;
    esac
    jq --argjson mounts "$mounts" 'del(.linux.resources, .linux.cgroupsPath, .process.oomScoreAdj)
      | .mounts |= map(select(.type != "cgroup")) + $mounts' "$argument/config.json" >"$argument/config.new"
    mv "$argument/config.new" "$argument/config.json"
  fi
  previous=$argument
done
exec @RUNC@ --rootless=true "$@"
