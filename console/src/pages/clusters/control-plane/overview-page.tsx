import { Link } from 'react-router';
import { Group } from '@mantine/core';
import type { ControlPlane, PlaneMachine } from '../../../api/control-plane';
import { bytes, nameOfKind } from '../../../ui/format';
import { Empty, Section } from '../../../ui/page';
import { Note, PlainTable } from '../../../ui/lists/plain-table';
import { State, type Tone } from '../../../ui/state';
import { Age, LastTime, TimedText } from '../../../ui/time';
import { isIncident } from '../../../api/verdict';
import { Conditions } from '../conditions';
import { Explanation } from '../explanation';
import { Marks } from '../machines/machine-marks';
import { toneOfMachine } from '../machines/machine-tone';
import { usePlane } from './control-plane-frame';
import classes from './control-plane.module.css';
import { MoveButton, MoveNotice } from '../../moves/move';
import { MACHINE_ACTIONS, MachineButton, OverrideButton, PlaneButton } from './plane-actions';

const ACTIONS = Object.keys(MACHINE_ACTIONS) as (keyof typeof MACHINE_ACTIONS)[];
const MEMBER_TONES: Readonly<Record<string, Tone>> = { healthy: 'ok', unhealthy: 'bad' };

export function PlaneOverviewPage() {
  const plane = usePlane();
  const { machines, operations, explain } = plane;
  return (
    <>
      <MoveNotice move={plane.move} />
      <Section
        title="Machines"
        aside={
          <Group gap="md">
            <span className="q-dim">
              {machines.filter(({ ready }) => ready).length} of {machines.length} ready
            </span>
            <Link
              to={`/platform/kernel-logs?${new URLSearchParams({ tenant: plane.tenant, cluster: plane.cluster.name })}`}
            >
              Kernel logs
            </Link>
            <MoveButton plane={plane} />
          </Group>
        }
      >
        {machines.length === 0 && (
          <Empty title="No machines yet">Machines appear here when provisioning starts.</Empty>
        )}
        {machines.map((machine) => (
          <Machine key={machine.id} plane={plane} machine={machine} />
        ))}
      </Section>
      {operations.length > 0 && <Requests operations={operations} />}
      <Etcd plane={plane} />
      <Explanation explain={explain} />
      <Conditions
        conditions={explain.conditions}
        isFolded={isIncident(explain.verdict)}
        isCreating={explain.verdict.reason === 'Creating'}
      />
    </>
  );
}

function Machine({ plane, machine }: { plane: ControlPlane; machine: PlaneMachine }) {
  const { name, state, marks, message, provider, zone, power, talosVersion, probedAt } = machine;
  return (
    <div role="group" aria-label={name} className={classes.machine}>
      <div>
        <div className={classes.line}>
          <h3>{name}</h3>
          <State state={state} tone={toneOfMachine(machine)} />
          <Marks marks={marks} />
        </div>
        <div className={`${classes.line ?? ''} q-dim`}>
          <span>Provider {provider}</span>
          <span>{zone === null ? 'No zone' : `Zone ${zone}`}</span>
          <span>Power: {power}</span>
          {talosVersion !== null && <span>Talos {talosVersion}</span>}
          <span>
            Probed <LastTime at={probedAt} />
          </span>
        </div>
        {message !== '' && (
          <p>
            <TimedText text={message} />
          </p>
        )}
      </div>
      <div className={classes.buttons}>
        {ACTIONS.map((action) => (
          <MachineButton key={action} plane={plane} machine={machine} action={action} />
        ))}
        {machine.mayOverride && <OverrideButton plane={plane} machine={machine} />}
      </div>
    </div>
  );
}

function Requests({ operations }: Pick<ControlPlane, 'operations'>) {
  return (
    <Section title="Recent requests">
      <PlainTable
        rows={operations}
        idOf={({ id }) => id}
        cells={{
          Request: ({ kind, message }) => (
            <>
              {nameOfKind(kind)}
              <Note>{message}</Note>
            </>
          ),
          State: ({ state }) => <State state={state} />,
          By: ({ requestedBy }) => requestedBy.replace(/^token:/, ''),
          Started: ({ createdAt }) => <Age at={createdAt} ago />,
        }}
      />
    </Section>
  );
}

function Etcd({ plane }: { plane: ControlPlane }) {
  const { etcd } = plane;
  return (
    <Section
      title="etcd members"
      aside={
        <span className={classes.line}>
          {etcd !== null && (
            <span className="q-dim">
              {etcd.healthy} of {etcd.voters} healthy, quorum is {etcd.quorum}
            </span>
          )}
          <PlaneButton plane={plane} action="defragment" />
        </span>
      }
    >
      {etcd === null ? (
        <Empty title="The member list is unknown">No etcd member responds, or the members disagree.</Empty>
      ) : (
        <PlainTable
          rows={etcd.members}
          idOf={({ id }) => id}
          cells={{
            Member: ({ id, machine }) => (
              <>
                {machine ?? 'No machine'}
                <Note>{id}</Note>
              </>
            ),
            Role: ({ role }) => role,
            Health: ({ health, alarms }) => (
              <>
                <State state={health} tone={MEMBER_TONES[health] ?? 'warn'} />
                {alarms.length > 0 && <Note>{alarms.join(', ')}</Note>}
              </>
            ),
            Database: ({ sizeBytes }) => (sizeBytes === null ? '–' : bytes(sizeBytes)),
            'In use': ({ usedBytes }) => (usedBytes === null ? '–' : bytes(usedBytes)),
          }}
        />
      )}
    </Section>
  );
}
