/** Shared layout of the cluster pages: name, status and tabs. */
import { useQuery } from '@tanstack/react-query';
import { Link, Outlet, useParams } from 'react-router';
import { clusterQuery, type ClusterRef } from '../../api/cluster';
import { type Needs, useOffered } from '../../api/permissions';
import { asProblem } from '../../api/problem';
import { ReadState } from '../../ui/known';
import { Notice } from '../../ui/notice';
import { Empty, Page } from '../../ui/page';
import { Age } from '../../ui/time';
import { WaitingRestore } from '../backups/waiting-restore';
import { CheckButton } from '../checks/cluster-check';
import { BundleButton } from '../support-bundles/bundle-button';
import type { ClusterContext } from './cluster-context';
import { Lead, Tabs } from './cluster-heading';
import { Kubeconfig } from './kubeconfig';
import { LifetimeNotice } from './lifetime';
import { ResumeButton } from './pause';

const TABS = {
  '': 'Overview',
  machines: 'Machines',
  monitoring: 'Monitoring',
  logs: 'Logs',
  config: 'Config',
  upgrades: 'Upgrades',
  backups: 'Backups',
  timeline: 'Timeline',
  settings: 'Settings',
} as const;

const NEEDS: Readonly<Record<string, Needs>> = {
  logs: ['logs', 'get'],
  config: ['template', 'export'],
  backups: ['backup', 'list'],
};

export function ClusterFrame() {
  const { tenant = '', cluster = '' } = useParams();
  const { isOffered } = useOffered(tenant);
  const { data: found, error, refetch } = useQuery(clusterQuery({ tenant, cluster }));
  if (error !== null && asProblem(error).status === 404) {
    return <Gone tenant={tenant} cluster={cluster} />;
  }
  const context = found && ({ tenant, cluster, found } satisfies ClusterContext);
  return (
    <Page
      // The key resets dialogs and form state when the cluster changes.
      key={cluster}
      title={cluster}
      back={<Link to={`/t/${tenant}/clusters`}>Clusters</Link>}
      lead={found && <Lead found={found} />}
      actions={
        context && (
          <>
            <BundleButton of={context} />
            <CheckButton context={context} />
            <Kubeconfig context={context} />
          </>
        )
      }
    >
      <ReadState of={{ data: found, error, refetch }} rows={8} />
      {found?.pause && context && (
        <Notice tone="warn" action={<ResumeButton context={context} />}>
          <strong>Reconciliation is paused</strong>
          <p>
            {found.pause.reason} <span className="q-dim">— {found.pause.by}, </span>
            <Age at={found.pause.at} ago />
          </p>
        </Notice>
      )}
      {context !== undefined && (
        <>
          <LifetimeNotice context={context} />
          <WaitingRestore context={context} />
          <Tabs
            cluster={cluster}
            tabs={Object.fromEntries(Object.entries(TABS).filter(([path]) => isOffered(NEEDS[path])))}
          />
          <Outlet context={context} />
        </>
      )}
    </Page>
  );
}

function Gone({ tenant, cluster }: ClusterRef) {
  return (
    <Page title={cluster} back={<Link to={`/t/${tenant}/clusters`}>Clusters</Link>}>
      <Empty title={`Cluster ${cluster} not found`} action={<Link to={`/t/${tenant}/backups`}>Backups</Link>}>
        If the cluster was deleted, you can restore its backups to a new cluster for 30 days.
      </Empty>
    </Page>
  );
}
