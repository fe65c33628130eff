terraform {
  required_providers {
    quorate = { source = "quorate.local/quorate/quorate" }
  }
}

resource "quorate_cluster" "shop" {
  template  = file("${path.module}/cluster.yaml")
  file_name = "cluster.yaml"
  files = {
    "sysctls.yaml" = file("${path.module}/sysctls.yaml")
  }
}
