/** One machine of a cluster: its state, health conditions and marks. */
import { useQuery } from '@tanstack/react-query';
import { Link, useParams } from 'react-router';
import { machinesQuery, type ClusterMachine } from '../../../api/cluster';
import { useMay } from '../../../api/permissions';
import { classesQuery } from '../../../api/templates';
import { ReadState } from '../../../ui/known';
import { Command, CopyText } from '../../../ui/copy';
import { Facts } from '../../../ui/facts';
import { describeImage, shapeText } from '../../../ui/format';
import { Notice } from '../../../ui/notice';
import { Empty, Section } from '../../../ui/page';
import { State } from '../../../ui/state';
import { Age } from '../../../ui/time';
import { useCluster } from '../cluster-context';
import { Conditions } from '../conditions';
import { ConfigState, useMachineConfig } from './machine-config';
import { toneOfMachine } from './machine-tone';
import { MARKS } from './machine-marks';
import { MachineMenu } from './machine-menu';
import classes from '../cluster.module.css';

export function MachinePage() {
  const context = useCluster();
  const { machine: name = '' } = useParams();
  const { data, error, refetch } = useQuery(machinesQuery(context));
  const machine = data?.items.find((one) => one.name === name);
  if (data === undefined) {
    return <ReadState of={{ data, error, refetch }} />;
  }
  return machine === undefined ? (
    <Empty
      title={`Machine ${name} not found`}
      action={<Link to={`/t/${context.tenant}/clusters/${context.cluster}/machines`}>All machines</Link>}
    >
      It may have been replaced or removed. The timeline shows what happened.
    </Empty>
  ) : (
    <Machine machine={machine} />
  );
}

function Machine({ machine }: { machine: ClusterMachine }) {
  const { tenant, cluster, found } = useCluster();
  const { name, managed, marks, message } = machine;
  const className = found.pools.find((pool) => pool.name === machine.set)?.machineClass ?? undefined;
  const mayList = useMay(tenant, 'machine-class', 'list');
  const { data } = useQuery({ ...classesQuery(tenant), enabled: mayList && className !== undefined });
  const machineClass = data?.items.find((one) => one.name === className);
  const config = useMachineConfig(name);
  return (
    <div className={classes.columns}>
      <div className={classes.column}>
        <Section title={name} aside={<MachineMenu machine={machine} />}>
          <Facts
            facts={{
              State: <State state={machine.state} tone={toneOfMachine(machine)} />,
              Problem: message || undefined,
              Role:
                machine.role === 'worker'
                  ? `Worker in pool ${machine.set}`
                  : `Control plane${managed ? ', managed by the platform' : ''}`,
              'Machine class': className,
              Resources: machineClass?.selector === null ? shapeText(machineClass) : undefined,
              Talos: machine.talosVersion,
              Kubernetes: machine.kubernetesVersion,
              Config: config && <ConfigState machine={name} />,
              'Wanted image': config && describeImage(config.wantedImage),
              'Running image': config && describeImage(config.runningImage),
              Created: <Age at={machine.createdAt} ago />,
              ID: <CopyText text={machine.id} />,
            }}
          />
        </Section>
        {marks.map(({ kind, reason, by, at }) => (
          <Notice key={kind} tone="warn">
            <span>
              <strong>Marked as {MARKS[kind] ?? kind}</strong> by {by}, <Age at={at} ago />: {reason}
            </span>
          </Notice>
        ))}
        {!managed && (
          <Section title="Access with talosctl" framed={false}>
            <Command>{`quorate cluster talosconfig ${cluster} --file talosconfig\ntalosctl --talosconfig talosconfig \\\n  --nodes ${name} version`}</Command>
          </Section>
        )}
      </div>
      <div className={classes.column}>
        <Conditions conditions={machine.conditions} isExpanded />
      </div>
    </div>
  );
}
