/** What the tenant has: capacity, maintenance, support and backups. */
import { useQuery } from '@tanstack/react-query';
import { Link } from 'react-router';
import type { Schemas } from '../../api/client';
import { machinesQuery, type ClusterMachine } from '../../api/cluster';
import { rowsSoFar } from '../../api/paging';
import { useMay } from '../../api/permissions';
import { classesQuery } from '../../api/templates';
import { maintenanceQuery } from '../../api/upgrades';
import { Known } from '../../ui/known';
import { Facts } from '../../ui/facts';
import { bytes, counted, sentence } from '../../ui/format';
import { Note } from '../../ui/lists/plain-table';
import { Section } from '../../ui/page';
import { Glyph } from '../../ui/state';
import { Moment } from '../../ui/time';
import { LastBackup } from '../backups/last-backup';
import { useSupportEnds } from '../releases/support-ends';
import { useCluster } from './cluster-context';
import { plannedWork } from '../maintenance/planned-work';

export function Summary() {
  const context = useCluster();
  const { tenant, cluster, found } = context;
  const machines = useQuery(machinesQuery(context));
  const maintenance = useQuery(maintenanceQuery(context));
  const ends = useSupportEnds({ tenant, talos: found.talosVersion, kubernetes: found.kubernetesVersion });
  return (
    <Section title="Summary" aside={<Link to={`/t/${tenant}/clusters/${cluster}/settings`}>Edit</Link>}>
      <Facts
        facts={{
          Capacity: (
            <Known inline of={machines}>
              {({ items }) => <Capacity machines={items} />}
            </Known>
          ),
          'Next maintenance': (
            <Known inline of={maintenance}>
              {(known) => <NextMaintenance {...known} />}
            </Known>
          ),
          Support:
            ends.length === 0
              ? undefined
              : ends.map(({ minor, text, isNear }) => (
                  <div key={minor}>
                    {isNear && <Glyph tone="warn" />} {minor}: {text}
                  </div>
                )),
          'Last backup': <LastBackup backup={found.backup} />,
        }}
      />
    </Section>
  );
}

/** Adds up the ready workers. Only a class that creates machines says how large they are. */
function Capacity({ machines }: { machines: readonly ClusterMachine[] }) {
  const { tenant, found } = useCluster();
  const classes = rowsSoFar(
    useQuery({ ...classesQuery(tenant), enabled: useMay(tenant, 'machine-class', 'list') }).data,
  );
  const ready = machines.filter(({ role, ready }) => role === 'worker' && ready);
  const shapes = ready.flatMap(({ set }) => {
    const className = found.pools.find(({ name }) => name === set)?.machineClass;
    return classes.filter(({ name, selector }) => name === className && selector === null);
  });
  const sum = (field: 'cpus' | 'memoryBytes'): number =>
    shapes.reduce((total, shape) => total + shape[field], 0);
  const size = `${shapes.length < ready.length ? 'at least ' : ''}${sum('cpus')} CPU and ${bytes(sum('memoryBytes'))}`;
  return `${counted(ready.length, 'ready worker')}${shapes.length === 0 ? '' : `, ${size}`}`;
}

function NextMaintenance(maintenance: Schemas['Maintenance']) {
  const { window } = maintenance;
  const work = plannedWork(maintenance);
  return (
    <>
      {work.length === 0 ? 'Nothing is planned' : work.map((text) => <div key={text}>{sentence(text)}</div>)}
      <Note>
        {window === null ? (
          'No window is set'
        ) : window.isOpen ? (
          'The window is open'
        ) : (
          <>
            The next window opens <Moment at={window.opensAt} />
          </>
        )}
      </Note>
    </>
  );
}
