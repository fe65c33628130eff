-- A deleted cluster releases its service addresses, also if a worker of an earlier release deletes it. Lock cost: a catalog change.
CREATE FUNCTION release_service_addresses() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  UPDATE service_addresses SET released_at = clock_timestamp(), revision = next_service_revision(provider_id)
    WHERE tenant_id = OLD.tenant_id AND cluster_id = OLD.id AND released_at IS NULL;
  RETURN NULL;
END $$;

CREATE TRIGGER release_service_addresses AFTER DELETE ON clusters FOR EACH ROW EXECUTE FUNCTION release_service_addresses();
