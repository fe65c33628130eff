# The final image has only runtime dependencies. To use a mirror, set the base images with --build-arg.
ARG NODE_IMAGE=docker.io/library/node:24.24.0-bookworm-slim
# The minor versions of etcd that Talos 1.13 and 1.14 run.
ARG ETCD_3_6_IMAGE=registry.k8s.io/etcd:v3.6.18
ARG ETCD_3_7_IMAGE=registry.k8s.io/etcd:v3.7.5

FROM $ETCD_3_6_IMAGE AS etcd-3.6
FROM $ETCD_3_7_IMAGE AS etcd-3.7

FROM $NODE_IMAGE AS build
WORKDIR /app
COPY package.json package-lock.json .npmrc ./
# Omit the optional embedded PostgreSQL: the image uses an external database.
RUN npm ci --ignore-scripts --include=dev --no-audit --no-fund
COPY . .
RUN node tools/setup.mjs image --skip-install

FROM $NODE_IMAGE AS packages
WORKDIR /app
COPY package.json package-lock.json .npmrc ./
RUN npm ci --ignore-scripts --omit=dev --omit=optional --no-audit --no-fund

FROM $NODE_IMAGE
# For the link role.
RUN apt-get update \
 && apt-get install -y --no-install-recommends iproute2 nftables wireguard-go wireguard-tools \
 && rm -rf /var/lib/apt/lists/*
WORKDIR /app
# glibc's arenas, one for each thread, keep about 70 MiB of each process that it never uses again.
ENV NODE_ENV=production LISTEN_HOST=0.0.0.0 MALLOC_ARENA_MAX=1
# For restore drills, which choose an etcd on PATH by the snapshot's version.
COPY --from=etcd-3.6 /usr/local/bin/etcd /usr/local/bin/etcdutl /usr/local/bin/
COPY --from=etcd-3.7 /usr/local/bin/etcd /usr/local/bin/etcdutl /opt/etcd-3.7/
ENV PATH=$PATH:/opt/etcd-3.7
COPY --from=packages /app/node_modules node_modules
COPY --from=build /app/dist dist
COPY --from=build /app/dist-console dist-console
COPY package.json LICENSE ./
COPY bin bin
COPY prisma prisma
COPY templates templates
COPY tools/db.mjs tools/load.mjs tools/node-version.mjs tools/
RUN install -d -o node -g node /var/lib/quorate \
 && ln -s /app/bin/quorate-admin.mjs /usr/local/bin/quorate-admin
USER node
EXPOSE 8080 8081 8443
# In bash, because starting Node takes seconds on a busy host.
HEALTHCHECK --interval=10s --timeout=10s --start-period=2m \
  CMD ["bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/${HTTP_PORT:-8080} && printf 'GET /healthz HTTP/1.0\\r\\n\\r\\n' >&3 && read -r _ status _ <&3 && [ \"$status\" = 200 ]"]
CMD ["node", "dist/main.js"]
