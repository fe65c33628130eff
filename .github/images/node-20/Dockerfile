FROM docker.io/library/node:20.20.2-bookworm
