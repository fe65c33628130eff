-- The agent that last claimed a machine request. Unlike lease_holder, it stays when the work has ended.
-- Lock cost: a catalog change.
ALTER TABLE "machine_requests" ADD COLUMN "claimed_by" UUID;

-- When each job last ran and failed. Workers fill it again within seconds, so it is neither journaled nor backed up.
CREATE TABLE "job_runs" (
    "name" TEXT NOT NULL,
    "ran_at" TIMESTAMPTZ(6) NOT NULL,
    "failed_at" TIMESTAMPTZ(6),
    "error" TEXT,

    CONSTRAINT "job_runs_pkey" PRIMARY KEY ("name")
);
GRANT SELECT, INSERT, UPDATE ON job_runs TO quorate_system;
