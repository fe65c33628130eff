import { Checkbox } from '@mantine/core';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { rowsSoFar } from '../../api/paging';
import { labelOf, warningsOf } from '../../../../src/domain/shared/access-labels';
import { revokeAccess, type AccessScope } from '../../api/access';
import type { Schemas } from '../../api/client';
import { ReadState } from '../../ui/known';
import { ConfirmDialog } from '../../ui/forms/confirm-dialog';
import { PlainTable } from '../../ui/lists/plain-table';
import { Notice } from '../../ui/notice';
import { LastTime } from '../../ui/time';
import { KIND_NAMES } from './kinds';
import { RemainingList } from './revocation-notices';

type Revocation = Schemas['Revocation'];
type Entry = Schemas['AccessEntry'];

interface RemovePersonProps {
  readonly tenant: AccessScope;
  readonly person: string;
  readonly close: () => void;
  readonly onRevoked: (revocation: Revocation) => void;
}

export function RemovePerson({ tenant, person, close, onRevoked }: RemovePersonProps) {
  const [kept, setKept] = useState<readonly Entry[]>([]);
  const keep = kept.map(({ key }) => key);
  const { data, error, refetch, isFetching } = useQuery({
    queryKey: ['revocation', tenant, person, keep],
    queryFn: () => revokeAccess(tenant, { person, keep }, 'true'),
    placeholderData: keepPreviousData,
    staleTime: Infinity,
    gcTime: 0,
    retry: false,
  });
  const toggle = (entry: Entry): void => {
    // An invitation cannot stay without the token that created it.
    const goesWith = (one: Entry): boolean =>
      one.key === entry.key ||
      (one.kind === 'invitation' && one.tenant === entry.tenant && one.createdBy === entry.holder);
    setKept(keep.includes(entry.key) ? kept.filter((one) => !goesWith(one)) : [...kept, entry]);
  };
  const previewed = rowsSoFar(data?.tenants).flatMap(({ items }) => items.map(({ entry }) => entry.key));
  return (
    <ConfirmDialog
      title={`Remove ${data?.address ?? data?.person ?? person}`}
      label="Remove"
      isDanger
      isWide
      hasInput={kept.length > 0}
      name={data?.tenants.find(({ endsLastAdmin }) => endsLastAdmin)?.tenant}
      isBlocked={data === undefined || isFetching}
      close={close}
      act={() =>
        revokeAccess(tenant, { person: data?.person ?? person, keep, previewed }, 'false').then(onRevoked)
      }
    >
      <ReadState of={{ data, error, refetch }} />
      {data?.tenants.map((one) => (
        <TenantPreview key={one.tenant} preview={one} keep={keep} toggle={toggle} />
      ))}
    </ConfirmDialog>
  );
}

interface TenantPreviewProps {
  readonly preview: Revocation['tenants'][number];
  readonly keep: readonly string[];
  readonly toggle: (entry: Entry) => void;
}

function TenantPreview({ preview, keep, toggle }: TenantPreviewProps) {
  const { tenant, items, remaining } = preview;
  return (
    <>
      {warningsOf(preview).map((warning) => (
        <Notice key={warning} tone="warn">
          {warning}
        </Notice>
      ))}
      <p>
        {items.length === 0
          ? `Nothing is left to end in ${tenant}.`
          : `Unless you keep them, these end in ${tenant}, with their kubeconfigs and open connections:`}
      </p>
      {items.length > 0 && (
        <PlainTable
          rows={items}
          idOf={({ entry }) => entry.key}
          cells={{
            Name: ({ entry }) => labelOf(entry),
            Kind: ({ entry }) => KIND_NAMES[entry.kind],
            Role: ({ entry }) => entry.role ?? '–',
            'Last used': ({ entry }) =>
              entry.lastUsedAt === null ? '–' : <LastTime at={entry.lastUsedAt} />,
          }}
          actions={({ entry, isKeepable }) =>
            isKeepable && (
              <Checkbox
                label="Keep"
                aria-label={`Keep ${entry.name}`}
                checked={keep.includes(entry.key)}
                onChange={() => toggle(entry)}
              />
            )
          }
        />
      )}
      <RemainingList remaining={remaining} />
    </>
  );
}
