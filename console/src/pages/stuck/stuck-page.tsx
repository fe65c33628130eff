import { Button, Group } from '@mantine/core';
import { useInfiniteQuery } from '@tanstack/react-query';
import { Link } from 'react-router';
import type { Schemas } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { PLATFORM, stuckQuery } from '../../api/platform';
import { ClusterLink, planePath, supportPath } from '../../ui/cluster-link';
import { displayLabel } from '../../ui/format';
import { ListTable } from '../../ui/lists/listing';
import { Note } from '../../ui/lists/plain-table';
import { Empty, Page, Section } from '../../ui/page';
import { Tag } from '../../ui/state';
import { Age } from '../../ui/time';
import { ForceEnd } from '../clusters/machines/force-end';

type Stuck = Schemas['StuckAnywhere'];
const ACTORS = { platform: 'Platform', tenant: 'Tenant', nobody: 'Nobody' } as const;

/** Stuck resources across tenants, with suggested actions. */
export function StuckPage() {
  return (
    <Page title="Stuck" lead="Resources that have waited longer than expected, across all tenants">
      <Section title="Waiting" aside={<span className="q-dim">Oldest first within each tenant</span>}>
        <ListTable
          query={useInfiniteQuery(stuckQuery)}
          empty={
            <Empty title="No stuck resources" command="quorate stuck --all --tenant platform">
              Resources appear here after several minutes without progress.
            </Empty>
          }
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
              tenant === null ? 'no tenant' : <ClusterLink tenant={tenant} cluster={cluster ?? ''} />,
            'Waiting for': ({ waitsFor, message }) => (
              <>
                <Tag tone="warn">{displayLabel(waitsFor)}</Tag>
                <Note>{message}</Note>
              </>
            ),
            Since: ({ since }) => <Age at={since} />,
            'Who acts': ({ actor }) => ACTORS[actor],
            'Suggested action': ({ action }) => action,
          }}
          actions={(row) => (row.forceable && row.managed ? <Decisions row={row} /> : <NextStep row={row} />)}
        />
      </Section>
    </Page>
  );
}

const REVIEWS: Readonly<Record<string, string>> = {
  Resume: 'Review and resume',
  Restore: 'Review and restore',
};

/** Links to the page on which an operator can act. Anything of the tenant's own needs a support session. */
function NextStep({ row: { tenant, cluster, managed, waitsFor, command } }: { row: Stuck }) {
  // Without a command for operators, as for a tenant's own pause, they can only look.
  const review = command === null ? undefined : REVIEWS[waitsFor];
  const ref = { tenant: tenant ?? '', cluster: cluster ?? '' };
  const [label, to] =
    tenant === null
      ? ['View providers', '/platform/providers']
      : managed
        ? [review ?? 'Open control plane', planePath(ref)]
        : ['Open support session', supportPath(ref)];
  return (
    <Button component={Link} to={to} size="xs" variant="default">
      {label}
    </Button>
  );
}

function Decisions({ row }: { row: Stuck }) {
  const refused = useRefusals(PLATFORM)('cluster-machine', 'force-end');
  const target = { tenant: row.tenant ?? '', cluster: row.cluster ?? '', machine: row.name, refused };
  return (
    <Group gap="xs">
      <ForceEnd {...target} />
      {row.waitsFor === 'DeletionDecision' && <ForceEnd {...target} destroy />}
    </Group>
  );
}
