-- The recent audit events of clusters' API servers. They have no foreign key, so that delivery outlasts a cluster.
CREATE TABLE "kubernetes_audit_batches" (
    "seq" BIGSERIAL NOT NULL,
    "tenant_id" UUID NOT NULL,
    "cluster_id" UUID NOT NULL,
    "received_at" TIMESTAMPTZ(6) NOT NULL DEFAULT CURRENT_TIMESTAMP,
    "events" INTEGER NOT NULL,
    "body" BYTEA NOT NULL,
    "due_at" TIMESTAMPTZ(6),

    CONSTRAINT "kubernetes_audit_batches_pkey" PRIMARY KEY ("seq")
);
CREATE INDEX "kubernetes_audit_batches_cluster_id_seq_idx" ON "kubernetes_audit_batches"("cluster_id", "seq");
CREATE INDEX kubernetes_audit_batches_due_idx ON kubernetes_audit_batches (due_at) WHERE due_at IS NOT NULL;

CREATE TABLE "kubernetes_audit_losses" (
    "cluster_id" UUID NOT NULL,
    "tenant_id" UUID NOT NULL,
    "dropped" BIGINT NOT NULL DEFAULT 0,
    "failure" TEXT,

    CONSTRAINT "kubernetes_audit_losses_pkey" PRIMARY KEY ("cluster_id")
);

DO $$
DECLARE t text;
BEGIN
  FOREACH t IN ARRAY ARRAY['kubernetes_audit_batches', 'kubernetes_audit_losses'] LOOP
    EXECUTE format('ALTER TABLE %I ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY', t);
    EXECUTE format('CREATE POLICY tenant_isolation ON %I TO quorate_app USING (tenant_id = app_tenant_id())', t);
    EXECUTE format('CREATE POLICY system_access ON %I TO quorate_system USING (true) WITH CHECK (true)', t);
    EXECUTE format('GRANT SELECT, INSERT, UPDATE, DELETE ON %I TO quorate_system', t);
  END LOOP;
END $$;
GRANT USAGE ON SEQUENCE kubernetes_audit_batches_seq_seq TO quorate_system;
