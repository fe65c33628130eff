-- Removes what only servers of release 0.8.0 needed. Release 0.9.0 records creators and the ends of logins itself, and
-- ignores a guest's valid_from. Lock cost: api_tokens and role_bindings are locked while they are scanned.
DROP TRIGGER api_tokens_hold_guest ON api_tokens;
DROP TRIGGER api_tokens_end_with_bindings ON api_tokens;
DROP FUNCTION hold_guest_token, end_login_with_bindings;

ALTER TABLE api_tokens NO FORCE ROW LEVEL SECURITY;
ALTER TABLE role_bindings NO FORCE ROW LEVEL SECURITY;

UPDATE api_tokens SET valid_from = NULL WHERE role = 'guest' AND valid_from IS NOT NULL;

-- Up to 0.8.0, all users without a readable name shared this one. Nobody can claim a name that looks generated.
UPDATE api_tokens SET subject = subject || '~000000000000' WHERE subject ~ '^[^:]+:unreadable$';
UPDATE role_bindings SET "group" = "group" || '~000000000000' WHERE personal AND subject IS NULL AND "group" = 'user:unreadable';

ALTER TABLE api_tokens FORCE ROW LEVEL SECURITY;
ALTER TABLE role_bindings FORCE ROW LEVEL SECURITY;
