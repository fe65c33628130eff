FROM docker.io/library/node:24.19.0-bookworm
