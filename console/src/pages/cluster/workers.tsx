/** Worker status by machine set, with one icon per machine. */
import { useQuery } from '@tanstack/react-query';
import { machinesQuery, type ClusterMachine, type ClusterRef } from '../../api/cluster';
import { Section } from '../../ui/page';
import { Glyph, State } from '../../ui/state';
import { displayLabel } from '../../ui/format';
import { toneOfMachine } from './machine-tone';
import table from '../../ui/plain-table.module.css';
import classes from './cluster.module.css';

/** Machine sets larger than this show counts by state instead of icons. */
const MAX_ICONS = 25;

export function Workers(ref: ClusterRef) {
  const { data } = useQuery(machinesQuery(ref));
  const workers = data?.items.filter(({ role }) => role === 'worker') ?? [];
  return workers.length === 0 ? null : (
    <Section
      title="Workers"
      aside={
        data?.nextPageToken !== '' && (
          <span className="q-dim">Showing the first {data?.items.length} machines</span>
        )
      }
    >
      <table className={table.table}>
        <thead>
          <tr>
            <th>Machine set</th>
            <th>Ready</th>
            <th>Machines</th>
          </tr>
        </thead>
        <tbody>
          {[...Map.groupBy(workers, ({ set }) => set)].map(([set, machines]) => (
            <tr key={set}>
              <th scope="row">{set.replace(`${ref.cluster}-`, '')}</th>
              <td className="q-number">
                {machines.filter(({ ready }) => ready).length}/{machines.length}
              </td>
              <td>
                {machines.length > MAX_ICONS ? <Counts machines={machines} /> : <Marks machines={machines} />}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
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
