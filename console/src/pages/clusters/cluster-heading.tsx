/** The summary line and the tabs above a cluster's pages. */
import { NavLink } from 'react-router';
import type { Cluster } from '../../api/clusters';
import { ClusterHealth } from '../../ui/verdict';
import { stepThroughLinks } from '../../ui/step-through-links';
import { Age } from '../../ui/time';
import { runningVersion } from './running-version';
import classes from './cluster.module.css';

/** Scrolls the active tab into view on narrow screens. */
function showCurrent(tabs: HTMLElement | null): void {
  tabs?.querySelector('[aria-current]')?.scrollIntoView({ block: 'nearest', inline: 'center' });
}

/** `tabs` holds the labels by relative path. */
export function Tabs({ cluster, tabs }: { cluster: string; tabs: Readonly<Record<string, string>> }) {
  return (
    <nav
      aria-label={`Cluster ${cluster}`}
      className={classes.tabs}
      ref={showCurrent}
      onKeyDown={(event) => stepThroughLinks(event, 'row')}
    >
      {Object.entries(tabs).map(([path, label]) => (
        <NavLink key={path} to={path} end={path === ''} relative="route">
          {label}
        </NavLink>
      ))}
    </nav>
  );
}

export function Lead({ found }: { found: Cluster }) {
  const { managed, size, createdAt } = found;
  return (
    <span className={classes.lead}>
      <ClusterHealth {...found} />
      <span>{managed ? `Managed control plane, size ${size ?? ''}` : 'Self-hosted control plane'}</span>
      <span>Talos {runningVersion(found, 'talos')}</span>
      <span>Kubernetes {runningVersion(found, 'kubernetes')}</span>
      <span>
        <Age at={createdAt} /> old
      </span>
    </span>
  );
}
