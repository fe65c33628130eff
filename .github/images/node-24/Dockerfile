FROM docker.io/library/node:24.24.0-bookworm
FROM docker.io/library/node:24.24.0-bookworm-slim
