-- The revision of the request's secret with which a machine joined.
-- Lock cost: a brief exclusive lock on machine_links; the constant default rewrites no row.
ALTER TABLE machine_links ADD COLUMN join_revision integer NOT NULL DEFAULT 0;
