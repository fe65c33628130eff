-- The newest audit batch of a cluster that Quorate refused, which its tenant sees.
-- Lock cost: two nullable columns, without a rewrite.
ALTER TABLE "kubernetes_audit_losses" ADD COLUMN "refused_at" TIMESTAMPTZ(6), ADD COLUMN "refused_status" INTEGER;
