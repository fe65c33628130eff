/** Shared layout of the cluster pages: name, status and tabs. */
import { useQuery } from '@tanstack/react-query';
import { Link, NavLink, Outlet, useParams } from 'react-router';
import type { Cluster } from '../../api/clusters';
import { asProblem } from '../../api/problem';
import { clusterQuery, type ClusterRef } from '../../api/cluster';
import { Empty, Loading, Page } from '../../ui/page';
import { Notice } from '../../ui/notice';
import { ProblemNotice } from '../../ui/problem-notice';
import { State } from '../../ui/state';
import { Age } from '../../ui/time';
import { CheckButton } from './cluster-check';
import { Kubeconfig } from './kubeconfig';
import { ResumeButton } from './pause';
import classes from './cluster.module.css';
import type { ClusterContext } from './cluster-context';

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

/** Scrolls the active tab into view on narrow screens. */
function showCurrent(tabs: HTMLElement | null): void {
  tabs?.querySelector('[aria-current]')?.scrollIntoView({ block: 'nearest', inline: 'center' });
}

export function ClusterFrame() {
  const { tenant = '', cluster = '' } = useParams();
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
            <CheckButton context={context} />
            <Kubeconfig context={context} />
          </>
        )
      }
    >
      {error !== null && <ProblemNotice error={error} retry={refetch} />}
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
          <nav aria-label={`Cluster ${cluster}`} className={classes.tabs} ref={showCurrent}>
            {Object.entries(TABS).map(([path, label]) => (
              <NavLink key={path} to={path} end={path === ''} relative="route">
                {label}
              </NavLink>
            ))}
          </nav>
          <Outlet context={context} />
        </>
      )}
      {found === undefined && error === null && <Loading rows={8} />}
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

function Lead({ found }: { found: Cluster }) {
  const { state, managed, size, talosVersion, kubernetesVersion, createdAt } = found;
  return (
    <span className={classes.lead}>
      <State state={state} />
      <span>{managed ? `Managed control plane, size ${size ?? ''}` : 'Self-hosted control plane'}</span>
      <span>Talos {talosVersion}</span>
      <span>Kubernetes {kubernetesVersion}</span>
      <span>
        <Age at={createdAt} /> old
      </span>
    </span>
  );
}
