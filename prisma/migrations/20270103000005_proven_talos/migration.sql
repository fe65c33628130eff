-- The newest Talos version with which a control-plane machine worked when one was last seen working.
-- Lock cost: a catalog change.
ALTER TABLE "clusters" ADD COLUMN "proven_talos" TEXT;
