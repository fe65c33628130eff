-- A person is an issuer and a `sub`, and an agent records its join token. No stored row changes.
-- Lock cost: catalog changes.
CREATE TABLE "people" (
    "id" UUID NOT NULL,
    "issuer" TEXT NOT NULL,
    "sub" TEXT NOT NULL,
    "name" TEXT NOT NULL,
    "address" TEXT,
    "created_at" TIMESTAMPTZ(6) NOT NULL DEFAULT CURRENT_TIMESTAMP,

    CONSTRAINT "people_pkey" PRIMARY KEY ("id")
);
CREATE UNIQUE INDEX "people_issuer_sub_key" ON "people"("issuer", "sub");
CREATE UNIQUE INDEX "people_issuer_name_key" ON "people"("issuer", "name");

-- A person belongs to no tenant, so only the system role has access.
ALTER TABLE people ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY system_access ON people TO quorate_system USING (true) WITH CHECK (true);
GRANT SELECT, INSERT, UPDATE (address) ON people TO quorate_system;
SELECT journal_table('people');

ALTER TABLE "role_bindings" ADD COLUMN "subject" TEXT, ADD COLUMN "address" TEXT;
GRANT UPDATE ("group", subject, address) ON role_bindings TO quorate_app;
-- The system role repeats a binding that a database has lost.
GRANT UPDATE (subject, address) ON role_bindings TO quorate_system;

ALTER TABLE "api_tokens" ADD COLUMN "address" TEXT;

ALTER TABLE "provider_agents" ADD COLUMN "join_token_id" UUID, ADD COLUMN "join_token_used_at" TIMESTAMPTZ(6);
