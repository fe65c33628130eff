import { Button, NativeSelect, TextInput } from '@mantine/core';
import { useDebouncedCallback } from '@mantine/hooks';
import { useInfiniteQuery } from '@tanstack/react-query';
import { useParams } from 'react-router';
import { unwrap, api, type Schemas } from '../../api/client';
import { useWrite } from '../../api/mutation';
import { useRefusals } from '../../api/permissions';
import { PLATFORM } from '../../api/platform';
import { auditQuery, type AuditListParams } from '../../api/tenant';
import { grouped } from '../../ui/format';
import { DataTable, type Column } from '../../ui/lists/data-table';
import { Notice } from '../../ui/notice';
import { Empty, Page } from '../../ui/page';
import { State, type Tone } from '../../ui/state';
import { Moment } from '../../ui/time';
import { useUrlState } from '../../ui/use-url-state';
import classes from './audit.module.css';

type Row = Schemas['AuditRow'];
const TONES: Readonly<Record<Row['outcome'], Tone>> = { allowed: 'ok', denied: 'warn', failed: 'bad' };

const columns: readonly Column<Row>[] = [
  { title: 'Time', width: '212px', cell: ({ at }) => <Moment at={at} /> },

  { title: 'Action', width: '22%', cell: ({ action }) => <code className="q-code">{action}</code> },
  { title: 'Actor', width: '18%', cell: ({ actor }) => actor },
  { title: 'Resource', cell: ({ object }) => object },
  {
    title: 'Outcome',
    width: '110px',
    cell: ({ outcome }) => <State state={outcome} tone={TONES[outcome]} />,
  },
  { title: 'Entry', width: '70px', room: 'much', cell: ({ seq }) => <span className="q-dim">{seq}</span> },
];

const TEXTS = { actor: 'Actor', action: 'Action', object: 'Resource' } as const;

export function AuditPage() {
  const { account = PLATFORM, tenant = account } = useParams();
  const [url, setUrl] = useUrlState(['actor', 'action', 'object', 'outcome'] as const);
  const mayNot = useRefusals(tenant)('audit', 'list');
  const list = useInfiniteQuery({
    ...auditQuery(tenant, url as AuditListParams),
    enabled: mayNot === undefined,
  });
  const change = useDebouncedCallback(setUrl, 250);

  if (mayNot !== undefined) {
    return (
      <Page title="Audit">
        <Empty title="You do not have permission to view the audit log">{mayNot}</Empty>
      </Page>
    );
  }
  return (
    <Page
      title="Audit"
      lead={`Actions in tenant ${tenant}, including denied requests. Entries are hash-chained.`}
      actions={
        <>
          <Verify tenant={tenant} />
          <Button component="a" variant="default" href={`/api/v1/tenants/${tenant}/audit:export`} download>
            Export
          </Button>
        </>
      }
    >
      <div className={classes.filter} role="search">
        {Object.entries(TEXTS).map(([field, label]) => (
          <TextInput
            key={field}
            label={label}
            defaultValue={url[field as keyof typeof TEXTS]}
            onChange={(event) => change({ [field]: event.currentTarget.value })}
          />
        ))}
        <NativeSelect
          label="Outcome"
          value={url.outcome ?? ''}
          onChange={(event) => setUrl({ outcome: event.currentTarget.value })}
          data={[{ value: '', label: 'any' }, ...Object.keys(TONES)]}
        />
      </div>
      <DataTable
        caption="Audit log, newest first"
        isWide
        columns={columns}
        query={list}
        empty={<Empty title="No entries match the filters">Filters require an exact match.</Empty>}
        idOf={({ seq }) => String(seq)}
      />
    </Page>
  );
}

function Verify({ tenant }: { tenant: string }) {
  const verify = useWrite({
    mutationFn: () =>
      unwrap(api.GET('/api/v1/tenants/{tenant}/audit:verify', { params: { path: { tenant } } })),
  });
  const { data } = verify;
  return (
    <>
      {data !== undefined && (
        <Notice tone={data.intact ? 'ok' : 'bad'}>
          {data.intact
            ? `Hash chain verified (${grouped(data.rows)} entries)`
            : `Verification failed at entry ${data.fault?.seq ?? '?'}: ${data.fault?.reason ?? ''}`}
        </Notice>
      )}
      <Button variant="default" loading={verify.isPending} onClick={() => verify.mutate()}>
        Verify
      </Button>
    </>
  );
}
