FROM ghcr.io/siderolabs/omni-infra-provider-proxmox:v0.3.0
