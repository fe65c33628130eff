-- Null until the cluster's signing key was compared with those of its tenant's other clusters.
ALTER TABLE clusters ADD COLUMN signing_key_checked boolean;
