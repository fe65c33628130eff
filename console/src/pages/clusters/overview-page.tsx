import { useQuery } from '@tanstack/react-query';
import { rowsSoFar } from '../../api/paging';
import { operationsQuery, type Operation } from '../../api/cluster';
import type { Cluster } from '../../api/clusters';
import { CopyText } from '../../ui/copy';
import { Facts } from '../../ui/facts';
import { nameOfOperation } from '../../ui/format';
import { Notice } from '../../ui/notice';
import { Section } from '../../ui/page';
import { State } from '../../ui/state';
import { Age } from '../../ui/time';
import { WayOut } from '../backups/way-out';
import { labelsText } from '../machines/labels';
import { OperationSteps } from '../operations/operation-steps';
import { ServiceAddresses } from '../service-addresses/service-addresses';
import { useCluster } from './cluster-context';
import { Diagnostics } from './diagnostics';
import { QuorumRing } from './machines/quorum-ring';
import { Workers } from './machines/workers';
import { Summary } from './summary';
import { TenantAdvice } from './tenant-advice';
import classes from './cluster.module.css';
import { VerdictBanner } from '../../ui/verdict';

export function OverviewPage() {
  const { tenant, cluster, found } = useCluster();
  const operations = useQuery(operationsQuery(tenant, { cluster }));
  const last = operations.data?.items[0];
  // A restore and a CA rotation go on beside a later change.
  const shown = rowsSoFar(operations.data)
    .filter((one) => one === last || (['restore', 'rotate-ca'].includes(one.kind) && one.finishedAt === null))
    .filter(concernsTenant);
  return (
    <div className={classes.columns}>
      <div className={classes.column}>
        <VerdictBanner verdict={found.verdict} reader="tenant" action={needsBackup(found) && <WayOut />} />
        <TenantAdvice tab="overview" />
        {shown.map((operation) => (
          <Running key={operation.id} operation={operation} />
        ))}
        <Workers />
        <ServiceAddresses />
        <Diagnostics isChanging={last?.finishedAt === null && ['create', 'update'].includes(last.kind)} />
      </div>
      <div className={classes.column}>
        <Summary />
        {!found.managed && <QuorumRing tenant={tenant} cluster={cluster} conditions={found.conditions} />}
        <Section title="Details">
          <Facts
            facts={{
              'Kubernetes API': <CopyText text={found.endpoint} />,
              Labels: labelsText(found.labels) || '–',
              'Last operation': last && (
                <>
                  {nameOfOperation(last)} by {last.requestedBy}
                </>
              ),
            }}
          />
        </Section>
      </div>
    </div>
  );
}

const needsBackup = ({ verdict, backup, state }: Cluster): boolean =>
  state !== 'Deleting' &&
  (verdict.action === 'restore' || (verdict.reason === 'QuorumLost' && backup.newestId === null));

const STAFF_REPAIRS: readonly string[] = ['remediate', 'repair', 'defragment', 'restore'];

/** An operation that ended well needs no attention, and a repair that staff were refused is not the tenant's error. */
function concernsTenant({ state, kind, requestedBy, error }: Operation): boolean {
  const isOfStaff = requestedBy.startsWith('platform:') && STAFF_REPAIRS.includes(kind);
  const isStaffError =
    isOfStaff && error !== null && (kind !== 'restore' || error.code === 'RESTORE_REFUSED');
  return state !== 'Succeeded' && state !== 'Superseded' && !isStaffError;
}

function Running({ operation }: { operation: Operation }) {
  const { state, createdAt, error } = operation;
  return (
    <Section
      title={nameOfOperation(operation)}
      aside={
        <span className={classes.lead}>
          <State state={state} />
          <span className="q-dim">
            requested <Age at={createdAt} ago />
          </span>
        </span>
      }
    >
      <OperationSteps operation={operation} />
      {error !== null && (
        <div className={classes.summary}>
          <Notice tone="bad">
            <strong>{error.message}</strong>
            <p className="q-dim">
              <code>{error.code}</code>
            </p>
          </Notice>
        </div>
      )}
    </Section>
  );
}
