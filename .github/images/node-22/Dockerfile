FROM docker.io/library/node:22.24.0-bookworm
