import { Button } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';
import { Link } from 'react-router';
import { machinesQuery, type ClusterMachine } from '../../../api/cluster';
import { useOptimisticRefusals } from '../../../api/permissions';
import { ActionLink } from '../../../ui/forms/action-button';
import { Known } from '../../../ui/known';
import { Note, PlainTable } from '../../../ui/lists/plain-table';
import { Notice } from '../../../ui/notice';
import { Empty, Section } from '../../../ui/page';
import { State } from '../../../ui/state';
import { Age } from '../../../ui/time';
import { useCluster } from '../cluster-context';
import { TenantAdvice } from '../tenant-advice';
import { useDataDisks } from './data-disk';
import { ConfigState } from './machine-config';
import { Marks } from './machine-marks';
import { MachineMenu } from './machine-menu';
import { toneOfMachine } from './machine-tone';
import { AddPool, PoolActions } from './pool-actions';
import { poolRows } from './pool-rows';
import { RefusedReplacement } from './refused-replacement';

export function MachinesPage() {
  return (
    <>
      <TenantAdvice tab="machines" />
      <RefusedReplacement />
      <Known of={useQuery(machinesQuery(useCluster()))}>
        {({ items, nextPageToken }) => (
          <>
            {nextPageToken !== '' && (
              <Notice tone="warn">Only the first {items.length} machines are listed and counted.</Notice>
            )}
            <MachineSets machines={items} />
          </>
        )}
      </Known>
    </>
  );
}

function MachineSets({ machines }: { machines: readonly ClusterMachine[] }) {
  const { tenant, cluster, found } = useCluster();
  const refused = useOptimisticRefusals(tenant)('template', 'sync');
  const dataDiskOf = useDataDisks();
  const members = machines.filter(({ role }) => role !== 'worker');
  const pools = poolRows(found.pools, machines);
  return (
    <>
      <MachineSet name="Control plane" machines={members} note={found.managed ? 'managed' : undefined}>
        <ActionLink look="row" refused={refused} to={`/t/${tenant}/clusters/${cluster}/config`}>
          Resize
        </ActionLink>
      </MachineSet>
      {pools.map(({ name, pool, machines: workers }) => {
        const disk = dataDiskOf(pool?.machineClass);
        return (
          <MachineSet
            key={name}
            name={name}
            machines={workers}
            note={pool === undefined ? 'being removed' : disk && `${disk} each`}
          >
            {pool && <PoolActions pool={pool} running={workers.length} />}
          </MachineSet>
        );
      })}
      <div>
        <AddPool taken={pools.map(({ name }) => name)} />
      </div>
    </>
  );
}

interface MachineSetProps {
  readonly name: string;
  readonly machines: readonly ClusterMachine[];
  readonly note: string | undefined;
  /** The set's actions. */
  readonly children: ReactNode;
}

/** Hundreds of rows take a second to draw, so a larger set shows these and its machines that are not ready. */
const FIRST_ROWS = 50;

function MachineSet({ name, machines, note, children }: MachineSetProps) {
  const ready = machines.filter((machine) => machine.ready).length;
  const [showsAll, setShowsAll] = useState(false);
  const shown = machines.filter((machine, index) => showsAll || index < FIRST_ROWS || !machine.ready);
  const isManaged = machines[0]?.managed === true;
  return (
    <Section
      title={name}
      aside={
        <span className="q-dim">
          {ready} of {machines.length} ready{note !== undefined && ` · ${note}`} {children}
        </span>
      }
    >
      {machines.length === 0 ? (
        <Empty title="No machines" />
      ) : (
        <PlainTable
          rows={shown}
          idOf={({ id }) => id}
          cells={{
            Machine: (machine) => <Name machine={machine} />,
            State: (machine) => <State state={machine.state} tone={toneOfMachine(machine)} />,
            Talos: ({ talosVersion }) => talosVersion ?? '–',
            Kubernetes: ({ kubernetesVersion }) => kubernetesVersion ?? '–',
            ...(!isManaged && {
              Config: (machine: ClusterMachine) => <ConfigState machine={machine.name} />,
            }),
            Age: ({ createdAt }) => <Age at={createdAt} />,
          }}
          actions={(machine) => <MachineMenu machine={machine} />}
        />
      )}
      {shown.length < machines.length && (
        <Button variant="subtle" fullWidth onClick={() => setShowsAll(true)}>
          Show all {machines.length} machines
        </Button>
      )}
    </Section>
  );
}

function Name({ machine: { name, marks, message } }: { machine: ClusterMachine }) {
  return (
    <>
      <Link to={name}>{name}</Link>
      <Marks marks={marks} />
      {message !== '' && <Note>{message}</Note>}
    </>
  );
}
