import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { useTenantMutation } from '../../api/mutation';
import { unwrap, api, type Schemas } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { PLATFORM, stuckQuery } from '../../api/platform';
import { ActionButton } from '../../ui/action-button';
import { ConfirmDialog } from '../../ui/confirm-dialog';
import { Consequences } from '../../ui/consequences';
import { Command } from '../../ui/copy';
import { Listing } from '../../ui/listing';
import { Empty, Loading, Page, Section } from '../../ui/page';
import { Note, PlainTable } from '../../ui/plain-table';
import { ProblemNotice } from '../../ui/problem-notice';
import { Tag } from '../../ui/state';
import { Age } from '../../ui/time';
import { displayLabel } from '../../ui/format';

type Stuck = Schemas['StuckAnywhere'];
const FORCE_END = '/api/v1/tenants/{tenant}/clusters/{cluster}/machines/{machine}:force-end';

/** Stuck resources across tenants, with suggested actions. */
export function StuckPage() {
  const [chosen, setChosen] = useState<Stuck>();
  const refused = useRefusals(PLATFORM);
  return (
    <Page title="Stuck" lead="Resources that have waited longer than expected, across all tenants">
      <Section title="Waiting" aside={<span className="q-dim">Oldest first within each tenant</span>}>
        <Listing
          query={useInfiniteQuery(stuckQuery)}
          empty={
            <Empty title="No stuck resources" command="quorate stuck --all --tenant platform">
              Resources appear here after several minutes without progress.
            </Empty>
          }
        >
          {(rows) => (
            <PlainTable
              rows={rows}
              idOf={({ tenant, cluster, kind, name, waitsFor }) =>
                [tenant, cluster, kind, name, waitsFor].join(' ')
              }
              cells={{
                Resource: ({ name, kind }) => (
                  <>
                    {name}
                    <Note>{displayLabel(kind)}</Note>
                  </>
                ),
                Cluster: ({ tenant, cluster }) =>
                  tenant === null ? 'no tenant' : `${tenant} / ${cluster ?? ''}`,
                'Waiting for': ({ waitsFor, message }) => (
                  <>
                    <Tag tone="warn">{displayLabel(waitsFor)}</Tag>
                    <Note>{message}</Note>
                  </>
                ),
                Since: ({ since }) => <Age at={since} />,
                'Suggested action': ({ action }) => action,
              }}
              actions={(row) =>
                row.forceable && (
                  <ActionButton
                    size="xs"
                    variant="default"
                    refused={refused('cluster-machine', 'force-end')}
                    onClick={() => setChosen(row)}
                  >
                    Force removal…
                  </ActionButton>
                )
              }
            />
          )}
        </Listing>
      </Section>
      {chosen !== undefined && <ForceEnd row={chosen} close={() => setChosen(undefined)} />}
    </Page>
  );
}

function ForceEnd({ row, close }: { row: Stuck; close: () => void }) {
  const { tenant, cluster, name: machine } = row;
  const path = { tenant: tenant ?? '', cluster: cluster ?? '', machine };
  const end = useTenantMutation(PLATFORM, (reason: string) =>
    unwrap(api.POST(FORCE_END, { params: { path }, body: { reason } })),
  );
  const preview = useQuery({
    queryKey: [PLATFORM, 'Stuck', 'preview', path],
    // The API requires a reason, even for a dry run.
    queryFn: ({ signal }) =>
      unwrap(
        api.POST(FORCE_END, {
          params: { path, query: { dryRun: 'true' } },
          body: { reason: 'dry run' },
          signal,
        }),
      ),
    gcTime: 0,
    retry: false,
  });
  return (
    <ConfirmDialog
      title={`Force removal of ${machine}`}
      label="Force removal"
      isDanger
      needsReason
      name={machine}
      act={end.mutateAsync}
      close={close}
    >
      {preview.isPending && <Loading rows={2} />}
      {preview.error !== null && <ProblemNotice error={preview.error} />}
      {preview.data !== undefined && 'consequences' in preview.data && (
        <Consequences consequences={preview.data.consequences} />
      )}
      <Command>{`quorate cluster force-delete-machine ${cluster} ${machine} --tenant ${tenant} --reason WHY`}</Command>
    </ConfirmDialog>
  );
}
