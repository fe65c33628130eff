-- Repairs and defragmentations that an operator requests. Lock cost: a catalog change, and a scan of machine_marks,
-- which is small.
ALTER TABLE "clusters" ADD COLUMN "defragment_request" JSONB;
ALTER TABLE machine_marks DROP CONSTRAINT machine_marks_kind_check;
ALTER TABLE machine_marks ADD CONSTRAINT machine_marks_kind_check
  CHECK (kind IN ('lock', 'keep', 'replace', 'end', 'restart-kubelet', 'reboot', 'power-cycle'));
