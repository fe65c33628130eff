-- A tenant's labels, and changes of a tenant's display name and of a role binding.
-- Lock cost: catalog changes.
ALTER TABLE "tenants" ADD COLUMN "labels" JSONB;
GRANT UPDATE (display_name, labels) ON tenants TO quorate_app;

ALTER TABLE "role_bindings" ADD COLUMN "changed_at" TIMESTAMPTZ(6);
-- The system role repeats a change that a database has lost.
GRANT UPDATE (role, clusters, changed_at) ON role_bindings TO quorate_app, quorate_system;
