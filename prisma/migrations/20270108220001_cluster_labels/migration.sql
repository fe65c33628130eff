-- The labels of deleted clusters, for usage reports, and the notification cluster.ready. The usage job copies the labels
-- of the clusters that earlier releases have deleted. Lock cost: catalog changes.
CREATE TABLE "deleted_cluster_labels" (
    "cluster_id" UUID NOT NULL,
    "tenant_id" UUID NOT NULL,
    "labels" JSONB NOT NULL,

    CONSTRAINT "deleted_cluster_labels_pkey" PRIMARY KEY ("cluster_id")
);

ALTER TABLE deleted_cluster_labels ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY tenant_isolation ON deleted_cluster_labels TO quorate_app USING (tenant_id = app_tenant_id());
CREATE POLICY system_access ON deleted_cluster_labels TO quorate_system USING (true) WITH CHECK (true);
GRANT SELECT ON deleted_cluster_labels TO quorate_app;
GRANT SELECT, INSERT ON deleted_cluster_labels TO quorate_system;
SELECT journal_table('deleted_cluster_labels');

ALTER TABLE "clusters" ADD COLUMN "awaits_ready" BOOLEAN;
