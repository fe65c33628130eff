/** Worker status by pool, with one icon per machine. */
import { useQuery } from '@tanstack/react-query';
import { rowsSoFar } from '../../../api/paging';
import { machinesQuery, type ClusterMachine } from '../../../api/cluster';
import { Known, ReadState } from '../../../ui/known';
import { Empty, Section } from '../../../ui/page';
import { Glyph, State } from '../../../ui/state';
import { displayLabel } from '../../../ui/format';
import { TimedText } from '../../../ui/time';
import { useDataDisks } from './data-disk';
import { toneOfMachine } from './machine-tone';
import { Note, PlainTable } from '../../../ui/lists/plain-table';
import { useCluster } from '../cluster-context';
import { AddPool, PoolActions } from './pool-actions';
import { poolRows } from './pool-rows';
import { currentSize, mostWorkers } from './pool-size';
import classes from '../cluster.module.css';

/** Machine sets larger than this show counts by state instead of icons. */
const MAX_ICONS = 25;

export function Workers() {
  const context = useCluster();
  const { pools, managed, conditions } = context.found;
  const blocked = conditions.find(({ type, status }) => type === 'Autoscaling' && status === 'False');
  const query = useQuery(machinesQuery(context));
  const { data } = query;
  const dataDiskOf = useDataDisks();
  const rows = poolRows(pools, rowsSoFar(data));
  const hasNone =
    data !== undefined &&
    rows.every(({ machines }) => machines.length === 0) &&
    pools.every((pool) => mostWorkers(pool) === 0);
  return (
    <Section title="Workers" aside={<AddPool taken={rows.map(({ name }) => name)} />}>
      {rows.length === 0 && <ReadState of={query} rows={1} />}
      {hasNone && (
        <Empty title="No workers">
          {managed
            ? 'Pods stay Pending until you add workers.'
            : 'Pods stay Pending until you add workers, or allow scheduling on the control plane.'}
        </Empty>
      )}
      {rows.length > 0 && (
        <PlainTable
          rows={rows}
          idOf={({ name }) => name}
          cells={{
            Pool: ({ name, pool }) => (
              <>
                {name}
                <Note>
                  {pool === undefined
                    ? 'being removed'
                    : pool.machineClass === null
                      ? 'listed machines'
                      : `class ${pool.machineClass}`}
                  {pool?.autoscale && `, autoscaled from ${pool.autoscale.min} to ${pool.autoscale.max}`}
                </Note>
                {dataDiskOf(pool?.machineClass) !== undefined && (
                  <Note>{dataDiskOf(pool?.machineClass)} each</Note>
                )}
              </>
            ),
            Ready: ({ pool, machines }) => (
              <Known inline of={query}>
                {() =>
                  `${machines.filter(({ ready }) => ready).length}/${pool ? currentSize(pool, machines.length) : machines.length}`
                }
              </Known>
            ),
            Machines: ({ machines }) =>
              machines.length === 0 ? (
                data && '–'
              ) : machines.length > MAX_ICONS ? (
                <Counts machines={machines} />
              ) : (
                <Marks machines={machines} />
              ),
          }}
          actions={({ pool, machines }) =>
            pool && data && <PoolActions pool={pool} running={machines.length} />
          }
        />
      )}
      {blocked && (
        <p className="q-dim">
          Autoscaling: <TimedText text={blocked.message} />
        </p>
      )}
      {data !== undefined && data.nextPageToken !== '' && (
        <p className="q-dim">Showing the first {data.items.length} machines</p>
      )}
    </Section>
  );
}

const statesOf = (machines: readonly ClusterMachine[]): [string, ClusterMachine[]][] =>
  [...Map.groupBy(machines, ({ state }) => displayLabel(state))].sort(([, a], [, b]) => b.length - a.length);

function Marks({ machines }: { machines: readonly ClusterMachine[] }) {
  const description = statesOf(machines).map(([state, those]) => `${those.length} ${state.toLowerCase()}`);
  return (
    <span role="img" aria-label={description.join(', ')} className={classes.marks}>
      {machines.map((machine) => (
        <span key={machine.id} title={`${machine.name}: ${displayLabel(machine.state)}`}>
          <Glyph tone={toneOfMachine(machine)} />
        </span>
      ))}
    </span>
  );
}

const Counts = ({ machines }: { machines: readonly ClusterMachine[] }) => (
  <span className={classes.lead}>
    {statesOf(machines).map(([state, those]) => (
      <State
        key={state}
        state={`${those.length} ${state.toLowerCase()}`}
        tone={those[0] === undefined ? 'idle' : toneOfMachine(those[0])}
      />
    ))}
  </span>
);
