-- The template's Talos version, if the machine's config was for an earlier one because no member worked with it yet.
-- Lock cost: a catalog change.
ALTER TABLE "machines" ADD COLUMN "awaited_talos" TEXT;
