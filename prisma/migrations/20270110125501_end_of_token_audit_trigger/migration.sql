-- Only servers of release 0.8.0 needed these. A migration of its own holds no other lock while it waits for the audit
-- log, which a request writes after its token. Lock cost: catalog changes.
DROP TRIGGER token_audited ON audit_events;
DROP FUNCTION token_audited, record_token_creator;
