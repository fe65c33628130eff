import { Checkbox, type CheckboxProps } from '@mantine/core';
import type { ReactNode } from 'react';

export interface RestoreTerms {
  readonly allowUnprotected: boolean;
}

export const PROTECTED: RestoreTerms = { allowUnprotected: false };

export function RestoreWaiver(field: CheckboxProps): ReactNode {
  return (
    <Checkbox
      label="Restore even if etcd cannot be backed up first"
      description="Without that backup, the restore cannot be undone."
      {...field}
    />
  );
}
