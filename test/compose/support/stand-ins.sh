#!/usr/bin/env bash
# Gives one root file system the names of the official images that the Dockerfile and docker-compose.yml use,
# both in the working tree and in a release.
#   stand-ins.sh ROOT COMMIT
set -euo pipefail

names=$({ cat Dockerfile docker-compose.yml; git show "$2:Dockerfile" "$2:docker-compose.yml"; } |
  sed -nE 's/^ARG \w+_IMAGE=//p; s/^ +image: ((caddy|postgres|redis):.*)/\1/p' | sort -u)

docker image inspect stand-in >/dev/null 2>&1 ||
  tar -c -C "$1" . | docker import --change 'ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin' - stand-in >/dev/null

docker build --quiet --tag stand-in-postgres - >/dev/null <<'DOCKERFILE'
FROM stand-in
RUN install -d -o node /var/lib/postgresql && printf '%s\n' '#!/bin/bash -e' \
  'if [ ! -d "$PGDATA" ]; then' \
  '  initdb --username postgres --encoding UTF8 --auth scram-sha-256 --pwfile <(echo "$POSTGRES_PASSWORD")' \
  '  echo "host all all all scram-sha-256" >>"$PGDATA/pg_hba.conf"' \
  '  echo "CREATE DATABASE $POSTGRES_DB" | postgres --single postgres' \
  'fi' \
  'exec "$@" -c "listen_addresses=*"' >/entrypoint && chmod +x /entrypoint
USER node
ENV PGDATA=/var/lib/postgresql/data
STOPSIGNAL SIGINT
ENTRYPOINT ["/entrypoint"]
DOCKERFILE

# The official image turns protected mode off.
docker build --quiet --tag stand-in-redis - >/dev/null <<'DOCKERFILE'
FROM stand-in
WORKDIR /data
ENTRYPOINT ["sh", "-c", "exec \"$@\" --protected-mode no", "sh"]
DOCKERFILE

for name in $names; do
  case $name in
  postgres:* | redis:*) docker tag "stand-in-${name%%:*}" "$name" ;;
  *) docker tag stand-in "$name" ;;
  esac
done
