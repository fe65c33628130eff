-- A change of a role binding carries over to its logins, which get new IDs. No stored row changes.
-- Lock cost: catalog changes.
ALTER TABLE "api_tokens" ADD COLUMN "is_limited" BOOLEAN;
GRANT UPDATE (token_id) ON browser_sessions TO quorate_app;
