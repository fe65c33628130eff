import { NativeSelect, TextInput } from '@mantine/core';
import { Tag } from '../../ui/state';

/** Ordered from least to most privileged. */
const ROLES = ['viewer', 'operator', 'admin'] as const;
type Role = (typeof ROLES)[number];

interface Grant {
  readonly role: Role;
  /** Names separated by commas or spaces. */
  readonly clusters: string;
}
export const LEAST: Grant = { role: 'viewer', clusters: '' };

export function grantOf({ role, clusters }: Grant): { role: Role; clusters?: string[] } {
  const named = clusters.split(/[\s,]+/).filter((one) => one !== '');
  return { role, ...(named.length > 0 && { clusters: named }) };
}

export function GrantFields({ grant, change }: { grant: Grant; change: (grant: Grant) => void }) {
  return (
    <>
      <NativeSelect
        label="Role"
        data={ROLES}
        value={grant.role}
        onChange={({ currentTarget: { value } }) =>
          change({ ...grant, role: ROLES.find((role) => role === value) ?? LEAST.role })
        }
      />
      <TextInput
        label="Limit to clusters"
        description="Comma-separated names. Leave empty for all clusters."
        value={grant.clusters}
        onChange={(event) => change({ ...grant, clusters: event.currentTarget.value })}
      />
    </>
  );
}

interface Granted {
  readonly role: string;
  readonly clusters?: readonly string[] | null;
}

export const GRANT_CELLS = {
  Role: ({ role }: Granted) => <Tag>{role}</Tag>,
  Scope: ({ clusters }: Granted) => <span className="q-dim">{clusters?.join(', ') ?? 'All clusters'}</span>,
};
