-- Deletion protection. The constraint also binds servers of earlier releases, which do not know the column.
-- Lock cost: a catalog change, and one scan of "clusters".
ALTER TABLE "clusters"
  ADD COLUMN "deletion_protection" BOOLEAN NOT NULL DEFAULT false,
  ADD CONSTRAINT "clusters_protected_not_deleted" CHECK (NOT "deletion_protection" OR "delete_requested_at" IS NULL);
