import { TextInput } from '@mantine/core';
import { useInfiniteQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { clustersText, labelOf, roleText } from '../../../../src/domain/shared/access-labels';
import { accessQuery, type AccessScope } from '../../api/access';
import type { Schemas } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { PLATFORM } from '../../api/platform';
import { ActionButton } from '../../ui/forms/action-button';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { ListTable } from '../../ui/lists/listing';
import { Note } from '../../ui/lists/plain-table';
import { Empty, Section } from '../../ui/page';
import { Tag } from '../../ui/state';
import { LastTime, Moment } from '../../ui/time';
import classes from './access-list.module.css';
import { EntryActions } from './entry-actions';
import { KIND_NAMES } from './kinds';
import { RemovePerson } from './remove-person';
import { RemovalNotice, RevocationNotice } from './revocation-notices';

type Entry = Schemas['AccessEntry'];

const CELLS = {
  Name: labelOf,
  Kind: ({ kind }: Entry) => KIND_NAMES[kind],
  Role: (entry: Entry) => (entry.role === null ? '–' : <Tag>{roleText(entry)}</Tag>),
  Clusters: (entry: Entry) => (
    <span className="q-dim">{entry.role === null ? '–' : (clustersText(entry) ?? 'All')}</span>
  ),
  'Created by': ({ createdBy, rotatedBy }: Entry) => (
    <span className={`q-dim ${classes.creator}`}>
      {createdBy ?? '–'}
      {rotatedBy !== null && <Note>Rotated by {rotatedBy}</Note>}
    </span>
  ),
  'Last used': ({ kind, lastUsedAt }: Entry) =>
    ['group', 'person', 'login', 'token'].includes(kind) ? <LastTime at={lastUsedAt} /> : '–',
  Ends: ({ expiresAt }: Entry) => (
    <span className={`q-dim ${classes.end}`}>{expiresAt === null ? 'never' : <Moment at={expiresAt} />}</span>
  ),
};

interface AccessListProps {
  readonly tenant: AccessScope;
  /** An operator in another tenant can only remove people. */
  readonly isVisitor: boolean;
}

export function AccessList({ tenant, isVisitor }: AccessListProps) {
  const refused = useRefusals(tenant ?? PLATFORM)('access', tenant === undefined ? 'revoke-all' : 'revoke');
  const list = useInfiniteQuery(accessQuery(tenant, isVisitor));
  // These outlive the row that started them.
  const [removing, setRemoving] = useState<{ person: string; tenant: AccessScope }>();
  const [removal, setRemoval] = useState<Schemas['Removal']>();
  const [revocation, setRevocation] = useState<Schemas['Revocation']>();
  return (
    <>
      {removal !== undefined && (
        <RemovalNotice removal={removal} endAll={(person) => setRemoving({ person, tenant })} />
      )}
      {revocation !== undefined && <RevocationNotice revocation={revocation} />}
      <Section
        title="Who has access"
        aside={
          <ConfirmButton
            look="section"
            text="Remove a person…"
            refused={refused}
            title="Remove a person"
            label="Preview"
            initial={{ person: '' }}
            act={async ({ values }) => setRemoving({ person: values.person.trim(), tenant })}
          >
            {({ field }) => (
              <TextInput
                data-autofocus
                required
                label="Person"
                description="Their address, or the name of their token."
                {...field('person')}
              />
            )}
          </ConfirmButton>
        }
      >
        <ListTable<Entry>
          query={list}
          empty={<Empty title="Nobody has access" />}
          idOf={({ key }) => key}
          cells={tenant === undefined ? { ...CELLS, Tenant: (entry) => entry.tenant } : CELLS}
          actions={(entry) => (
            <>
              {!isVisitor && <EntryActions entry={entry} onRemoval={setRemoval} />}
              {entry.holder !== null && (isVisitor || entry.kind === 'person' || entry.kind === 'login') && (
                <ActionButton
                  look="row"
                  refused={refused}
                  aria-haspopup="dialog"
                  onClick={() => setRemoving({ person: entry.holder ?? '', tenant: entry.tenant })}
                >
                  Remove…
                </ActionButton>
              )}
            </>
          )}
        />
      </Section>
      {removing !== undefined && (
        <RemovePerson
          {...removing}
          close={() => setRemoving(undefined)}
          onRevoked={(done) => {
            setRemoval(undefined);
            setRevocation(done);
          }}
        />
      )}
    </>
  );
}
