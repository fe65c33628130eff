/** What every page of one cluster has: its name, how it is, and the way to the others. */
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
import { Kubeconfig } from './kubeconfig';
import { ResumeButton } from './pause';
import classes from './cluster.module.css';
import type { ClusterContext } from './cluster-context';

const TABS = {
  '': 'Overview',
  machines: 'Machines',
  config: 'Config',
  upgrades: 'Upgrades',
  backups: 'Backups',
  timeline: 'Timeline',
  settings: 'Settings',
} as const;

/** On a phone there is no room for all of them. */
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
      // What was open, typed or answered belongs to the one before.
      key={cluster}
      title={cluster}
      back={<Link to={`/t/${tenant}/clusters`}>Clusters</Link>}
      lead={found && <Lead found={found} />}
      actions={context && <Kubeconfig context={context} />}
    >
      {error !== null && <ProblemNotice error={error} retry={refetch} />}
      {found?.pause && context && (
        <Notice tone="warn" action={<ResumeButton context={context} />}>
          <strong>Paused: nothing is done to this cluster</strong>
          <p>
            {found.pause.reason} <span className="q-dim">— {found.pause.by}, </span>
            <Age at={found.pause.at} ago />
          </p>
        </Notice>
      )}
      {context !== undefined && (
        <>
          <nav aria-label={`Pages of ${cluster}`} className={classes.tabs} ref={showCurrent}>
            {Object.entries(TABS).map(([path, label]) => (
              <NavLink key={path} to={path} end relative="route">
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
      <Empty
        title={`There is no cluster ${cluster}`}
        action={<Link to={`/t/${tenant}/backups`}>Backups</Link>}
      >
        It was deleted, or never was. A new one can begin from a backup of it, for thirty days.
      </Empty>
    </Page>
  );
}

function Lead({ found }: { found: Cluster }) {
  const { state, managed, size, talosVersion, kubernetesVersion, createdAt } = found;
  return (
    <span className={classes.lead}>
      <State state={state} />
      <span>
        {managed ? `Managed control plane, size ${size ?? ''}` : 'Control plane of your own machines'}
      </span>
      <span>Talos {talosVersion}</span>
      <span>Kubernetes {kubernetesVersion}</span>
      <span>
        <Age at={createdAt} /> old
      </span>
    </span>
  );
}
