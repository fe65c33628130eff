-- The sizes whose machines a resized control plane still has. Lock cost: a catalog change.
ALTER TABLE "machine_sets" ADD COLUMN "former_sizes" JSONB;
