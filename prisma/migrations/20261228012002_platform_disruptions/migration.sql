ALTER TABLE "clusters"
  ADD COLUMN "changes_requested_at" TIMESTAMPTZ(6),
  ADD COLUMN "reached_talos" TEXT,
  ADD COLUMN "blocked_drain" JSONB;

GRANT UPDATE (changes_requested_at) ON clusters TO quorate_support;

ALTER TABLE "machine_sets" ADD COLUMN "drain_timeout_seconds" INTEGER;
