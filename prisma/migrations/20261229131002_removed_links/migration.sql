-- Links of removed machines, which are kept to recognize a machine that connects again. Lock cost: a catalog change.
ALTER TABLE "machine_links"
  ADD COLUMN "removed_at" TIMESTAMPTZ(6),
  ADD COLUMN "removal" JSONB,
  ADD COLUMN "returned_at" TIMESTAMPTZ(6),
  ADD COLUMN "wiped_at" TIMESTAMPTZ(6);
