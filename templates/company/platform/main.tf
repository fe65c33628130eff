# The platform team's part: one tenant for each team. Apply it as a platform admin.
terraform {
  required_providers {
    quorate = { source = "quorate.local/quorate/quorate" }
  }
}

locals {
  teams = {
    shop    = { cost_center = "1100" }
    billing = { cost_center = "1200" }
  }
}

resource "quorate_tenant" "team" {
  for_each = local.teams

  name         = each.key
  labels       = { cost-center = each.value.cost_center }
  max_clusters = 10
  size_quotas  = { l = 1 }

  # These are granted once, when the tenant is created. The team's admins manage them from then on.
  members = [
    { issuer = "corp", group = "${each.key}-leads", role = "admin" },
    { issuer = "corp", group = "${each.key}-developers", role = "viewer" },
    # The job on the main branch syncs the clusters.
    { issuer = "github", group = "repo:acme/${each.key}:ref:refs/heads/main", role = "operator" },
    # A pull request's job previews every cluster, and changes only those of pull requests.
    {
      issuer   = "github"
      group    = "repo:acme/${each.key}:pull_request"
      role     = "operator"
      clusters = ["pr-*"]
      preview  = true
    },
  ]
}
