-- Lock cost: catalog changes.
DROP POLICY fill_creators ON api_tokens;
DROP POLICY fill_creators ON provider_join_tokens;
DROP POLICY fill_creators ON audit_events;
