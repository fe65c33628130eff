import { Button, Text } from '@mantine/core';
import { useInfiniteQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { useParams } from 'react-router';
import { unwrap, api, type Schemas } from '../../api/client';
import { useWrite } from '../../api/mutation';
import { useRefusals } from '../../api/permissions';
import { PLATFORM } from '../../api/platform';
import { auditQuery, type AuditListParams } from '../../api/tenant';
import { grouped } from '../../ui/format';
import { Notice } from '../../ui/notice';
import { Empty, Page, Section } from '../../ui/page';
import { useUrlState } from '../../ui/use-url-state';
import { AuditFilters, FILTERS, isRefusedFilter, RefusedFilters } from './audit-filters';
import { AuditTable } from './audit-table';

export function AuditPage() {
  const { account = PLATFORM, tenant = account } = useParams();
  const [url, setUrl] = useUrlState(FILTERS);
  const { reads, ...filters } = url;
  const showsReads = reads === 'shown';
  const mayNot = useRefusals(tenant)('audit', 'list');
  const list = useInfiniteQuery({
    ...auditQuery(tenant, { ...(filters as AuditListParams), ...(!showsReads && { only: 'changes' }) }),
    enabled: mayNot === undefined,
  });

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
      lead={`Who changed what in tenant ${tenant}, and which requests were denied`}
      actions={
        <>
          <Verify tenant={tenant} />
          <Button component="a" variant="default" href={`/api/v1/tenants/${tenant}/audit:export`} download>
            Export
          </Button>
        </>
      }
    >
      <AuditFilters values={url} set={setUrl} />
      <Section title={showsReads ? 'All entries' : 'Changes and denials'}>
        {isRefusedFilter(list.error) ? (
          <RefusedFilters error={list.error} />
        ) : (
          <AuditTable
            tenant={tenant}
            query={list}
            foldsReads={!showsReads}
            empty={
              <Empty title="No entries match the filters">
                Filters require an exact match{!showsReads && ', and reads are hidden'}.
              </Empty>
            }
          />
        )}
      </Section>
    </Page>
  );
}

type Verdict = Schemas['AuditVerdict'];

const FAULTS: Readonly<Record<NonNullable<Verdict['fault']>['reason'], string>> = {
  RowChangedOrMissing: 'it was changed or is missing',
  EndCutOff: 'the end of the log was cut off',
  AnchorNotFound: 'it differs from the export',
};

const describeVerdict = ({ fault, rows }: Verdict): string =>
  fault === null
    ? `Hash chain verified (${grouped(rows)} entries)`
    : `Verification failed at entry ${fault.seq}: ${FAULTS[fault.reason]}`;

/** A request for this many rows takes about a second. */
const VERIFIED_AT_ONCE = 100_000;

function Verify({ tenant }: { tenant: string }) {
  const [reached, setReached] = useState<Verdict>();
  const verifyFrom = async (pageToken?: string): Promise<Verdict> => {
    const params = { path: { tenant }, query: { maxRows: VERIFIED_AT_ONCE, pageToken } };
    const verdict = await unwrap(api.GET('/api/v1/tenants/{tenant}/audit:verify', { params }));
    setReached(verdict);
    return verdict.nextPageToken === '' ? verdict : verifyFrom(verdict.nextPageToken);
  };
  const verify = useWrite({ mutationFn: () => verifyFrom(), onSettled: () => setReached(undefined) });
  const { data } = verify;
  return (
    <>
      {data !== undefined && <Notice tone={data.intact ? 'ok' : 'bad'}>{describeVerdict(data)}</Notice>}
      {data === undefined && reached !== undefined && (
        <Text role="status" size="sm">
          Checked {grouped(reached.rows)} of {grouped(reached.seq)} entries
        </Text>
      )}
      <Button variant="default" loading={verify.isPending} onClick={() => verify.mutate()}>
        Verify
      </Button>
    </>
  );
}
