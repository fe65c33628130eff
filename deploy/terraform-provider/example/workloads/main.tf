terraform {
  required_providers {
    quorate = { source = "quorate.local/quorate/quorate" }
  }
}

ephemeral "quorate_kubeconfig" "shop" {
  cluster = "shop"
}

provider "kubernetes" {
  host                   = ephemeral.quorate_kubeconfig.shop.host
  tls_server_name        = ephemeral.quorate_kubeconfig.shop.tls_server_name
  cluster_ca_certificate = ephemeral.quorate_kubeconfig.shop.cluster_ca_certificate
  client_certificate     = ephemeral.quorate_kubeconfig.shop.client_certificate
  client_key             = ephemeral.quorate_kubeconfig.shop.client_key
}

resource "kubernetes_namespace_v1" "web" {
  metadata {
    name = "web"
  }
}
