#!/usr/bin/env bash
# Gives one root file system the names of the official images that the Dockerfile and docker-compose.yml use.
set -euo pipefail

docker image inspect stand-in >/dev/null 2>&1 ||
  tar -c -C "$1" . | docker import --change 'ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin' - stand-in >/dev/null

for image in $(sed -nE 's/^ARG \w+_IMAGE=//p' Dockerfile) $(sed -nE 's/^ +image: (caddy:.*)/\1/p' docker-compose.yml); do
  docker tag stand-in "$image"
done

docker build --quiet --tag "$(sed -nE 's/^ +image: (postgres:.*)/\1/p' docker-compose.yml)" - >/dev/null <<'DOCKERFILE'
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
docker build --quiet --tag "$(sed -nE 's/^ +image: (redis:.*)/\1/p' docker-compose.yml)" - >/dev/null <<'DOCKERFILE'
FROM stand-in
WORKDIR /data
ENTRYPOINT ["sh", "-c", "exec \"$@\" --protected-mode no", "sh"]
DOCKERFILE
