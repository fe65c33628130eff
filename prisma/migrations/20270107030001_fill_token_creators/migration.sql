-- Fills the creators of stored tokens from the audit log, without reading all of it. An entry's ID is a UUIDv7, so the
-- primary key finds the entries around the time of a token's creation or rotation. A change of role overwrites the time
-- of the last rotation, so the newest 100,000 entries are read too. Lock cost: row locks on the tokens.
DO $$
DECLARE entry record;
BEGIN
  FOR entry IN
    WITH moments AS (
      SELECT tenant_id, 'token/' || name AS object, 'token:' || name AS actor, NULL AS join_token, at, actions
      FROM api_tokens, LATERAL (VALUES
        (created_at, ARRAY['token.create', 'invitation.accept']),
        (reissued_at, ARRAY['token.reissue']),
        (rotated_at, ARRAY['token.rotate'])) moment (at, actions)
      WHERE subject IS NULL AND at IS NOT NULL
      UNION ALL
      SELECT tenant_id, NULL, NULL, id::text, created_at, ARRAY['join-token.create'] FROM provider_join_tokens
    ), windows AS (
      SELECT moments.*, rpad(lpad(to_hex(ms - 60000), 12, '0'), 32, '0')::uuid AS first_id,
             rpad(lpad(to_hex(ms + 60000), 12, '0'), 32, '0')::uuid AS last_id
      FROM moments, LATERAL (SELECT (extract(epoch FROM at) * 1000)::bigint) epoch (ms)
    )
    SELECT e.tenant_id, e.seq, e.actor, e.action, e.object, e.detail FROM windows w,
      -- OFFSET keeps the planner from reading the tenant's whole log by its other index.
      LATERAL (SELECT * FROM audit_events WHERE id BETWEEN w.first_id AND w.last_id AND action = ANY (w.actions) OFFSET 0) e
    WHERE e.tenant_id = w.tenant_id AND e.outcome = 'allowed'
      AND (e.object = w.object OR (e.action = 'invitation.accept' AND e.actor = w.actor) OR e.detail ->> 'id' = w.join_token)
    UNION
    SELECT tenant_id, seq, actor, action, object, detail FROM (SELECT * FROM audit_events ORDER BY id DESC LIMIT 100000) newest
    WHERE outcome = 'allowed' AND action IN ('token.rotate', 'token.reissue')
    ORDER BY tenant_id, seq
  LOOP
    PERFORM record_token_creator(entry.tenant_id, entry.actor, entry.action, entry.object, entry.detail);
  END LOOP;
END $$;
