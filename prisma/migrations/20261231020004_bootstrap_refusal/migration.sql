-- When Talos last refused to bootstrap etcd, so that the next call waits.
-- Lock cost: a brief exclusive lock on clusters; no row is rewritten.
ALTER TABLE clusters ADD COLUMN bootstrap_refused_at timestamptz(6);
