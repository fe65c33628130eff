ALTER TABLE "api_tokens" ADD COLUMN "preview" BOOLEAN NOT NULL DEFAULT false;
ALTER TABLE "role_bindings" ADD COLUMN "preview" BOOLEAN NOT NULL DEFAULT false;
GRANT UPDATE (preview) ON role_bindings TO quorate_app, quorate_system;
