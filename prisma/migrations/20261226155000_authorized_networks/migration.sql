-- Gateways read the authorized networks every few seconds. The index spares them the specs of all other clusters.
CREATE INDEX "clusters_authorized_networks_idx" ON clusters (id) WHERE spec #> '{features,authorizedNetworks}' IS NOT NULL;
