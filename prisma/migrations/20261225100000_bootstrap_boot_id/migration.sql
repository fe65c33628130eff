-- The boot in which the pinned machine accepted the Bootstrap call. Lock cost: one catalog change, no rewrite.
ALTER TABLE "clusters" ADD COLUMN "bootstrap_boot_id" TEXT;
