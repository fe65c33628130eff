-- Fills the creators of stored tokens from the audit log, without reading all of it. An entry's ID is a UUIDv7, so the
-- primary key finds the entries around the time of a token's creation or rotation. A change of role overwrites the time
-- of the last rotation, so the newest 100,000 entries are read too. Lock cost: row locks on the tokens.
DO $$
DECLARE entry record;
BEGIN
  FOR entry IN
    WITH moments (at) AS (
      SELECT unnest(ARRAY[created_at, reissued_at, rotated_at]) FROM api_tokens WHERE subject IS NULL
      UNION ALL SELECT created_at FROM provider_join_tokens
    ), windows (span) AS (
      -- Overlapping windows are merged, so that no entry is read once for each token of a batch.
      SELECT unnest(range_agg(int8range(ms - 60000, ms + 60000)))
      FROM moments, LATERAL (SELECT (extract(epoch FROM at) * 1000)::bigint) epoch (ms) WHERE at IS NOT NULL
    ), entries AS (
      SELECT e.* FROM windows, LATERAL (
        SELECT * FROM audit_events
        WHERE id BETWEEN rpad(lpad(to_hex(lower(span)), 12, '0'), 32, '0')::uuid
                     AND rpad(lpad(to_hex(upper(span)), 12, '0'), 32, '0')::uuid
        -- OFFSET makes the planner look up each window in the primary key.
        OFFSET 0) e
      UNION ALL (SELECT * FROM audit_events ORDER BY id DESC LIMIT 100000)
    ), relevant AS (
      SELECT tenant_id, seq, actor, action, object, detail, action IN ('token.rotate', 'token.reissue') AS is_rotation
      FROM entries WHERE outcome = 'allowed'
        AND action IN ('token.create', 'invitation.accept', 'join-token.create', 'token.rotate', 'token.reissue')
    )
    SELECT * FROM relevant WHERE NOT is_rotation
    UNION ALL
    (SELECT DISTINCT ON (tenant_id, object) * FROM relevant WHERE is_rotation AND actor <> replace(object, 'token/', 'token:')
     ORDER BY tenant_id, object, seq DESC)
  LOOP
    PERFORM record_token_creator(entry.tenant_id, entry.actor, entry.action, entry.object, entry.detail);
  END LOOP;
END $$;
