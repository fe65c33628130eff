import { ActionIcon, Menu } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { IconDots } from '@tabler/icons-react';
import { useState } from 'react';
import { Link } from 'react-router';
import { useAct } from '../../api/act';
import { answer, api } from '../../api/client';
import { machinesQuery, type ClusterMachine } from '../../api/cluster';
import { ActionItem, refusalOf } from '../../ui/action-button';
import { Ask } from '../../ui/ask';
import { Listing } from '../../ui/listing';
import { Empty, Section } from '../../ui/page';
import { Note, PlainTable } from '../../ui/plain-table';
import { ProblemNotice } from '../../ui/problem-notice';
import { State, Tag } from '../../ui/state';
import { Age } from '../../ui/time';
import { spaced } from '../../ui/words';
import { useCluster } from './cluster-context';
import { toneOfMachine } from './machine-tone';

const PATH = '/api/v1/tenants/{tenant}/clusters/{cluster}/machines/{machine}';

const ACTS = {
  lock: {
    label: 'Lock',
    title: 'Lock',
    text: 'It gets no new config, no upgrade, and is not replaced, until somebody unlocks it.',
  },
  unlock: { label: 'Unlock' },
  keep: {
    label: 'Never replace',
    title: 'Keep',
    text: 'It is not replaced by itself, whatever is wrong with it.',
  },
  unkeep: { label: 'Replace when unhealthy' },
  remediate: {
    label: 'Replace now…',
    title: 'Replace',
    text: 'Another machine takes its place, and this one is wiped and given back. The rules of quorum hold here, too: it waits until it can be done safely.',
  },
} as const;
type Act = keyof typeof ACTS;

const MARKS: Readonly<Record<string, string>> = {
  lock: 'locked',
  keep: 'kept',
  replace: 'to be replaced',
  end: 'end forced',
};

export function MachinesPage() {
  return (
    <Listing
      query={useQuery(machinesQuery(useCluster()))}
      empty={<Empty title="No machines yet">They appear here as soon as they have been ordered.</Empty>}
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
  const { tenant, cluster } = useCluster();
  return (
    <Section
      title={name}
      aside={
        <span className="q-dim">
          {ready} of {machines.length} ready{isManaged && ' · run by the platform'} ·{' '}
          <Link to={`/t/${tenant}/clusters/${cluster}/config`}>Scale</Link>
        </span>
      }
    >
      <PlainTable
        rows={machines}
        idOf={({ id }) => id}
        cells={{
          Machine: (machine) => <Name machine={machine} />,
          State: (machine) => <State state={spaced(machine.state)} tone={toneOfMachine(machine)} />,
          Talos: ({ talosVersion }) => talosVersion ?? '–',
          Kubernetes: ({ kubernetesVersion }) => kubernetesVersion ?? '–',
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
      {name}
      {marks.map(({ kind, reason, by }) => (
        <span key={kind} title={`${reason} (${by})`}>
          {' '}
          <Tag tone="warn">{MARKS[kind] ?? kind}</Tag>
        </span>
      ))}
      {message !== '' && <Note>{message}</Note>}
    </>
  );
}

function MachineMenu({ machine }: { machine: ClusterMachine }) {
  const { tenant, cluster } = useCluster();
  const [asked, setAsked] = useState<Act>();
  const act = useAct(tenant, ({ action, reason }: { action: Act; reason?: string }) => {
    const params = { path: { tenant, cluster, machine: machine.name } };
    return answer(
      action === 'unlock' || action === 'unkeep'
        ? api.POST(`${PATH}:${action}`, { params })
        : api.POST(`${PATH}:${action}`, { params, body: { reason: reason ?? '' } }),
    );
  });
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
              onClick={() => ('text' in ACTS[action] ? setAsked(action) : act.mutate({ action }))}
            >
              {ACTS[action].label}
            </ActionItem>
          ))}
        </Menu.Dropdown>
      </Menu>
      {asked !== undefined && question !== undefined && 'text' in question && (
        <Ask
          title={`${question.title} ${machine.name}`}
          label={question.title}
          needsReason
          act={(reason) => act.mutateAsync({ action: asked, reason })}
          close={() => setAsked(undefined)}
        >
          <p>{question.text}</p>
        </Ask>
      )}
      {act.error !== null && asked === undefined && <ProblemNotice error={act.error} />}
    </>
  );
}
