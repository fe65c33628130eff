resource "quorate_tenant" "acme" {
  name         = "acme"
  display_name = "Acme Inc."
  max_clusters = 3
  class_quotas = { small = 0 }

  max_service_addresses = 4
}

resource "quorate_size" "dense" {
  name             = "dense"
  description      = "For many objects"
  machines         = 3
  cpus             = 4
  memory_bytes     = 17179869184
  disk_bytes       = 68719476736
  etcd_quota_bytes = 4294967296
}
