CREATE TABLE "spent_job_tokens" (
    "id" TEXT NOT NULL,
    "login_hash" BYTEA NOT NULL,
    "spent_at" TIMESTAMPTZ(6) NOT NULL,
    "expires_at" TIMESTAMPTZ(6) NOT NULL,

    CONSTRAINT "spent_job_tokens_pkey" PRIMARY KEY ("id")
);
CREATE INDEX "spent_job_tokens_expires_at_idx" ON "spent_job_tokens"("expires_at");

-- A job's token is accepted once in the whole installation, so only the system role has access.
ALTER TABLE spent_job_tokens ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY system_access ON spent_job_tokens TO quorate_system USING (true) WITH CHECK (true);
GRANT SELECT, INSERT, DELETE ON spent_job_tokens TO quorate_system;
SELECT journal_table('spent_job_tokens');
