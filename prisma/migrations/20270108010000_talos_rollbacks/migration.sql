-- A failed Talos upgrade is given up and taken back. No stored row changes.
-- Lock cost: catalog changes.
ALTER TABLE "clusters" ADD COLUMN "takes_back_since" TIMESTAMPTZ(6);
ALTER TABLE "machines" ADD COLUMN "config_talos" TEXT, ADD COLUMN "talos_rollback" JSONB;
