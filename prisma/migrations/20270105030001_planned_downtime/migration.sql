-- The part of a sample's downtime that planned work explains. Lock cost: a catalog change.
ALTER TABLE cluster_samples ADD COLUMN planned_down_seconds smallint NOT NULL DEFAULT 0;
