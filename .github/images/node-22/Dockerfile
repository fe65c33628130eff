FROM docker.io/library/node:22.23.2-bookworm
FROM docker.io/library/node:22.23.2-bookworm-slim
