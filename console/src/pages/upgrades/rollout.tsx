/** Upgrade progress per machine. */
import { useQuery } from '@tanstack/react-query';
import { machinesQuery } from '../../api/cluster';
import { ListTable } from '../../ui/lists/listing';
import { State } from '../../ui/state';
import { useCluster } from '../clusters/cluster-context';
import { toneOfMachine } from '../clusters/machines/machine-tone';
import { titleOfSet } from '../../ui/format';

export function Rollout() {
  const context = useCluster();
  const query = useQuery(machinesQuery(context));
  const { found } = context;
  return (
    <ListTable
      query={query}
      empty={null}
      idOf={({ id }) => id}
      cells={{
        Machine: ({ name }) => name,
        Pool: ({ set }) => titleOfSet(set),
        State: (machine) => <State state={machine.state} tone={toneOfMachine(machine)} />,
        Talos: ({ talosVersion }) => <Towards from={talosVersion} to={found.talosVersion} />,
        Kubernetes: ({ kubernetesVersion }) => (
          <Towards from={kubernetesVersion} to={found.kubernetesVersion} />
        ),
      }}
    />
  );
}

const Towards = ({ from, to }: { from: string | null; to: string }) => (
  <>
    {from ?? '–'}
    {from !== null && from !== to && <span className="q-dim"> → {to}</span>}
  </>
);
