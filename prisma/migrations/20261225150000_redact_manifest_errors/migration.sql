-- Data only. Lock cost: each table is locked while it is scanned once.

-- Manifest errors were stored as "KIND NAME: message of the API server", which can quote values of a Secret.
-- A manifest that still fails gets a safe message on its next attempt.
CREATE FUNCTION redact_manifest_errors(document jsonb) RETURNS jsonb LANGUAGE sql IMMUTABLE STRICT AS $$
  SELECT regexp_replace(
    regexp_replace(document::text, '("message": "Secret [^"\\ ]+: )(?:[^"\\]|\\.)*"', '\1details removed"', 'g'),
    '("message": "[A-Z]\w* [^"\\ ]+: )(?:[^"\\]|\\.)*(?:typed patch object| is invalid: )(?:[^"\\]|\\.)*"', '\1details removed"', 'g'
  )::jsonb
$$;

DO $$
DECLARE t text; c text;
BEGIN
  FOR t, c IN VALUES ('clusters', 'manifests'), ('clusters', 'conditions'), ('clusters', 'explain'),
                     ('operations', 'error'), ('idempotency_keys', 'response')
  LOOP
    EXECUTE format('ALTER TABLE %I NO FORCE ROW LEVEL SECURITY', t);
    EXECUTE format('UPDATE %1$I SET %2$I = redact_manifest_errors(%2$I) WHERE %2$I <> redact_manifest_errors(%2$I)', t, c);
    EXECUTE format('ALTER TABLE %I FORCE ROW LEVEL SECURITY', t);
  END LOOP;
END $$;

-- The message is part of a unique key, hence the id.
ALTER TABLE events NO FORCE ROW LEVEL SECURITY;
UPDATE events SET message = (redact_manifest_errors(jsonb_build_object('message', message)) ->> 'message') || ' (event ' || id || ')'
WHERE message <> redact_manifest_errors(jsonb_build_object('message', message)) ->> 'message';
ALTER TABLE events FORCE ROW LEVEL SECURITY;

DROP FUNCTION redact_manifest_errors;

-- Small backups may predate all Kubernetes data. Reading them back marks those as broken.
ALTER TABLE etcd_backups NO FORCE ROW LEVEL SECURITY;
UPDATE etcd_backups SET read_due_at = now() WHERE snapshot_bytes <= 65536 AND retired_at IS NULL;
ALTER TABLE etcd_backups FORCE ROW LEVEL SECURITY;
