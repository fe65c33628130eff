# Experimental. Adds one of Omni's infrastructure providers to Quorate's image. See docs/how-to/omni-providers.md.
ARG QUORATE_IMAGE=quorate:local
ARG PROVIDER_IMAGE=ghcr.io/siderolabs/omni-infra-provider-proxmox:v0.3.0

FROM $PROVIDER_IMAGE AS provider

FROM $QUORATE_IMAGE
ARG PROVIDER_PATH=/omni-infra-provider-proxmox
USER root
# Unlike Node, a Go program has no CAs of its own.
RUN apt-get update \
 && apt-get install -y --no-install-recommends ca-certificates \
 && rm -rf /var/lib/apt/lists/*
COPY --from=provider $PROVIDER_PATH /usr/local/bin/omni-provider
USER node
