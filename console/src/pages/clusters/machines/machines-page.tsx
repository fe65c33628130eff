import { ActionIcon, Menu } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { Link } from 'react-router';
import { api, unwrap } from '../../../api/client';
import { machinesQuery, type ClusterMachine } from '../../../api/cluster';
import { useAction } from '../../../api/mutation';
import { ActionItem, refusalOf } from '../../../ui/forms/action-button';
import { ConfirmDialog } from '../../../ui/forms/confirm-dialog';
import { DRY_RUN, DryRun } from '../../../ui/forms/dry-run';
import { Listing } from '../../../ui/lists/listing';
import { Note, PlainTable } from '../../../ui/lists/plain-table';
import { Empty, Section } from '../../../ui/page';
import { State } from '../../../ui/state';
import { Age } from '../../../ui/time';
import { useCluster } from '../cluster-context';
import { useDataDisks } from './data-disk';
import { ConfigState } from './machine-config';
import { Marks } from './machine-marks';
import { toneOfMachine } from './machine-tone';
import { PoolActions } from './pool-actions';
import { IconDots } from '../../../ui/icons';

const PATH = '/api/v1/tenants/{tenant}/clusters/{cluster}/machines/{machine}';

const ACTS = {
  lock: {
    label: 'Lock',
    title: 'Lock',
    text: 'The machine is excluded from config changes, upgrades and replacement until you unlock it.',
  },
  unlock: { label: 'Unlock' },
  keep: {
    label: 'Protect from replacement…',
    title: 'Protect',
    text: 'The machine is not repaired or replaced until you unprotect it, even if it is unhealthy.',
  },
  unkeep: { label: 'Unprotect' },
  remediate: {
    label: 'Replace now…',
    title: 'Replace',
    text: 'The machine is replaced, wiped and released. The replacement waits until it is safe for etcd quorum. To keep a worker after all, lock it before its wipe.',
  },
} as const;
type Act = keyof typeof ACTS;

export function MachinesPage() {
  return (
    <Listing
      query={useQuery(machinesQuery(useCluster()))}
      empty={<Empty title="No machines yet">Machines appear here when provisioning starts.</Empty>}
    >
      {(machines) =>
        [...Map.groupBy(machines, ({ set }) => set)].map(([set, ofSet]) => (
          <MachineSet key={set} name={set} machines={ofSet} />
        ))
      }
    </Listing>
  );
}

function MachineSet({ name, machines }: { name: string; machines: readonly ClusterMachine[] }) {
  const ready = machines.filter((machine) => machine.ready).length;
  const isManaged = machines[0]?.managed === true;
  const { tenant, cluster, found } = useCluster();
  const pool = found.pools.find((one) => one.name === name);
  const dataDisk = useDataDisks()(pool?.machineClass);
  return (
    <Section
      title={name}
      aside={
        <span className="q-dim">
          {ready} of {machines.length} ready{isManaged && ' · managed'}
          {dataDisk !== undefined && ` · ${dataDisk} each`}
          {pool === undefined ? (
            <>
              {' '}
              · <Link to={`/t/${tenant}/clusters/${cluster}/config`}>Resize</Link>
            </>
          ) : (
            <>
              {' '}
              <PoolActions pool={pool} running={machines.length} />
            </>
          )}
        </span>
      }
    >
      <PlainTable
        rows={machines}
        idOf={({ id }) => id}
        cells={{
          Machine: (machine) => <Name machine={machine} />,
          State: (machine) => <State state={machine.state} tone={toneOfMachine(machine)} />,
          Talos: ({ talosVersion }) => talosVersion ?? '–',
          Kubernetes: ({ kubernetesVersion }) => kubernetesVersion ?? '–',
          ...(!isManaged && { Config: (machine: ClusterMachine) => <ConfigState machine={machine.name} /> }),
          Age: ({ createdAt }) => <Age at={createdAt} />,
        }}
        actions={(machine) => <MachineMenu machine={machine} />}
      />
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

export function MachineMenu({ machine }: { machine: ClusterMachine }) {
  const { tenant, cluster } = useCluster();
  const [asked, setAsked] = useState<Act>();
  const params = { path: { tenant, cluster, machine: machine.name } };
  const dryRun = { params: { ...params, query: DRY_RUN.query }, body: DRY_RUN.body };
  const send = (action: Act, reason = '') =>
    action === 'unlock' || action === 'unkeep'
      ? api.POST(`${PATH}:${action}`, { params })
      : api.POST(`${PATH}:${action}`, { params, body: { reason } });
  const { mutate } = useAction<Act>((action) => send(action));
  const marked = (kind: string): boolean => machine.marks.some((mark) => mark.kind === kind);
  const offered: readonly Act[] = [
    marked('lock') ? 'unlock' : 'lock',
    marked('keep') ? 'unkeep' : 'keep',
    'remediate',
  ];
  const question = asked && ACTS[asked];
  return (
    <>
      <Menu position="bottom-end" width={280} shadow="md">
        <Menu.Target>
          <ActionIcon variant="subtle" color="gray" aria-label={`Actions for ${machine.name}`}>
            <IconDots size={17} />
          </ActionIcon>
        </Menu.Target>
        <Menu.Dropdown>
          {offered.map((action) => (
            <ActionItem
              key={action}
              refused={refusalOf(machine, action)}
              onClick={() => ('text' in ACTS[action] ? setAsked(action) : mutate(action))}
            >
              {ACTS[action].label}
            </ActionItem>
          ))}
        </Menu.Dropdown>
      </Menu>
      {asked !== undefined && question !== undefined && 'text' in question && (
        <ConfirmDialog
          title={`${question.title} ${machine.name}`}
          label={question.title}
          needsReason
          act={({ reason }) => send(asked, reason)}
          close={() => setAsked(undefined)}
        >
          <p>{question.text}</p>
          {(asked === 'lock' || asked === 'keep' || asked === 'remediate') && (
            <DryRun run={() => unwrap(api.POST(`${PATH}:${asked}`, dryRun))} />
          )}
        </ConfirmDialog>
      )}
    </>
  );
}
