-- A removal that a person has forced to go on without a drain. Lock cost: a scan of machine_marks, which is small.
ALTER TABLE machine_marks DROP CONSTRAINT machine_marks_kind_check;
ALTER TABLE machine_marks ADD CONSTRAINT machine_marks_kind_check
  CHECK (kind IN ('lock', 'keep', 'replace', 'end', 'skip-drain', 'restart-kubelet', 'reboot', 'power-cycle'));
