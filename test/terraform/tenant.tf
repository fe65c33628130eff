data "quorate_options" "offered" {}

resource "quorate_machine_class" "lab" {
  name            = "lab"
  provider_name   = "simulated"
  cpus            = 2
  memory_bytes    = 4294967296
  disk_bytes      = 21474836480
  data_disk_bytes = 10737418240
}

resource "quorate_machine_class" "rack" {
  name     = "rack"
  selector = { rack = "a" }
}

resource "quorate_machine_join_token" "rack" {
  labels      = { rack = "a" }
  ttl_seconds = 3600
  images      = false
}

resource "quorate_token" "ci" {
  name        = "ci"
  role        = "viewer"
  ttl_seconds = 3600
}

resource "quorate_member" "developers" {
  issuer = "corp"
  group  = "developers"
  role   = "operator"
}

resource "quorate_webhook" "pager" {
  name    = "pager"
  url     = "https://pager.quorate.test/hook"
  events  = ["cluster.down"]
  enabled = false
}
