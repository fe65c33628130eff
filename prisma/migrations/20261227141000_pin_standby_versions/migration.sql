-- The default versions change with this release, which would replace the standbys of every pool that follows them.
-- Such a pool now names the versions that it has. If another pool has the same ones, that one keeps them.
ALTER TABLE standby_pools NO FORCE ROW LEVEL SECURITY;
WITH pinned AS (
  SELECT id, tenant_id, size, provider,
    coalesce(nullif(talos_version, ''), spec ->> 'talosVersion') AS talos,
    coalesce(nullif(kubernetes_version, ''), spec ->> 'kubernetesVersion') AS kubernetes,
    talos_version = '' OR kubernetes_version = '' AS follows
  FROM standby_pools
), chosen AS (
  SELECT DISTINCT ON (tenant_id, size, provider, talos, kubernetes) *
  FROM pinned ORDER BY tenant_id, size, provider, talos, kubernetes, follows, id
)
UPDATE standby_pools p SET talos_version = c.talos, kubernetes_version = c.kubernetes
FROM chosen c WHERE c.id = p.id AND c.follows;
ALTER TABLE standby_pools FORCE ROW LEVEL SECURITY;
