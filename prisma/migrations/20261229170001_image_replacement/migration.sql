-- The latest attempt to give a machine from a disk image its own image, before its first config.
-- Lock cost: a catalog change.
ALTER TABLE "machines" ADD COLUMN "image_replacement" JSONB;
