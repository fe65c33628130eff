# OMNI_TEMPLATE_FILE for github.com/theGunner295/omni-infra-provider-hetzner.
# Its servers have public addresses and no firewall: set MANAGED_CONFIG_PATCH_FILE to patches/hetzner-firewall.yaml.
data:
  location: fsn1
  # Create a snapshot for each Talos version that clusters use.
  snapshot_name: talos-${talosVersion}
# A machine gets the first size that fits it. Check these against Hetzner's current server types.
sizes:
  - { cpus: 2, memoryGiB: 4, diskGiB: 40, data: { server_type: cx23 } }
  - { cpus: 4, memoryGiB: 8, diskGiB: 80, data: { server_type: cx33 } }
  - { cpus: 8, memoryGiB: 16, diskGiB: 160, data: { server_type: cx43 } }
  - { cpus: 16, memoryGiB: 32, diskGiB: 320, data: { server_type: cx53 } }
