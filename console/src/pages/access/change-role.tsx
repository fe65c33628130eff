import { NativeSelect } from '@mantine/core';
import type { ReactNode } from 'react';
import { namesIn } from '../../ui/forms/fields';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import type { Role } from '../../ui/roles';
import { GrantFields, PreviewField } from './grant';
import { LIFETIMES, secondsOf } from './lifetimes';

const UNCHANGED = 'unchanged';
const ENDS = [{ label: 'Unchanged', value: UNCHANGED }, ...LIFETIMES];

interface ChangeRoleProps {
  readonly tenant: string;
  readonly name: string;
  readonly current: {
    readonly role: Role;
    readonly clusters: readonly string[] | null;
    readonly preview: boolean;
  };
  readonly refused: string | undefined;
  readonly change: (body: {
    role: Role;
    clusters?: string[] | null;
    ttlSeconds?: number | null;
    preview: boolean;
  }) => Promise<unknown>;
  /** The consequence. */
  readonly children: ReactNode;
}

export function ChangeRole({ tenant, name, current, refused, change, children }: ChangeRoleProps) {
  const scope = current.clusters?.join(', ') ?? '';
  return (
    <ConfirmButton
      look="row"
      text="Change role…"
      refused={refused}
      title={`Change the role of ${name}`}
      label="Save"
      initial={{ role: current.role, clusters: scope, ttlSeconds: UNCHANGED, preview: current.preview }}
      act={({ values: { role, clusters, ttlSeconds, preview } }) => {
        const named = namesIn(clusters);
        // An unchanged scope is not sent, because one of its names may now belong to another cluster.
        return change({
          role,
          preview,
          ...(clusters !== scope && { clusters: named.length > 0 ? named : null }),
          ...(ttlSeconds !== UNCHANGED && { ttlSeconds: secondsOf(ttlSeconds) ?? null }),
        });
      }}
    >
      {({ field, values }) => (
        <>
          <p>{children}</p>
          <GrantFields tenant={tenant} field={field} values={values} />
          <PreviewField tenant={tenant} field={field} />
          <NativeSelect label="Ends after" data={ENDS} {...field('ttlSeconds')} />
        </>
      )}
    </ConfirmButton>
  );
}
