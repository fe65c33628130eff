-- Approved deletions of machines that do not answer. Lock cost: a catalog change.
ALTER TABLE "machine_requests" ADD COLUMN "deletion_approved_at" TIMESTAMPTZ(6);
