/** Draws the control plane as a ring with one segment per machine. */
import { useQuery } from '@tanstack/react-query';
import { machinesQuery, type ClusterMachine, type ClusterRef } from '../../../api/cluster';
import type { Schemas } from '../../../api/client';
import { Known } from '../../../ui/known';
import { Empty, Section } from '../../../ui/page';
import { State, Tag, type Tone } from '../../../ui/state';
import { useSpanSince, TimedText } from '../../../ui/time';
import { toneOfMachine } from './machine-tone';
import classes from '../cluster.module.css';

const RADIUS = 40;
const LENGTH = 2 * Math.PI * RADIUS;
const GAP = 9;
const COLOURS: Readonly<Record<Tone, string>> = {
  ok: 'var(--q-ok)',
  busy: 'var(--q-busy)',
  warn: 'var(--q-warn)',
  bad: 'var(--q-bad)',
  idle: 'var(--mantine-color-gray-5)',
};

export function QuorumRing({
  conditions,
  ...ref
}: ClusterRef & { conditions: readonly Schemas['Condition'][] }) {
  const query = useQuery(machinesQuery(ref));
  return (
    <Section title="Control plane">
      <Known of={query}>
        {({ items }) => (
          <Ring
            cluster={ref.cluster}
            conditions={conditions}
            members={items.filter(({ role }) => role === 'control-plane')}
          />
        )}
      </Known>
    </Section>
  );
}

interface RingProps {
  readonly cluster: string;
  readonly conditions: readonly Schemas['Condition'][];
  readonly members: readonly ClusterMachine[];
}

function Ring({ cluster, conditions, members }: RingProps) {
  const ready = members.filter((machine) => machine.ready).length;
  const etcd = conditions.find(({ type }) => type === 'EtcdHealthy');
  return (
    <>
      {members.length === 0 ? (
        <Empty title="No machines yet">Machines appear here when provisioning starts.</Empty>
      ) : (
        <div className={classes.ring}>
          <svg
            viewBox="0 0 100 100"
            width={104}
            height={104}
            role="img"
            aria-label={`${ready} of ${members.length} ready`}
          >
            <g fill="none" strokeWidth={10} transform="rotate(-90 50 50)">
              {members.map((machine, index) => {
                const share = LENGTH / members.length;
                const gap = members.length === 1 ? 0 : GAP;
                return (
                  <circle
                    key={machine.id}
                    cx={50}
                    cy={50}
                    r={RADIUS}
                    stroke={COLOURS[toneOfMachine(machine)]}
                    strokeDasharray={`${share - gap} ${LENGTH - share + gap}`}
                    strokeDashoffset={-share * index - gap / 2}
                  />
                );
              })}
            </g>
            <text x={50} y={57} textAnchor="middle" fontSize={21} fontWeight={600} fill="currentColor">
              {ready}/{members.length}
            </text>
          </svg>
          <ul className={classes.members}>
            {members.map((machine) => (
              <li key={machine.id}>
                <span title={machine.name}>
                  {machine.name.replace(`${cluster}-`, '')} <Leads machine={machine} />
                </span>
                <span>
                  <State state={machine.state} tone={toneOfMachine(machine)} />
                </span>
              </li>
            ))}
          </ul>
        </div>
      )}
      {etcd !== undefined && members.length > 0 && (
        <p className={`${classes.summary ?? ''} q-dim`}>
          etcd: <TimedText text={etcd.message} />
        </p>
      )}
    </>
  );
}

function Leads({ machine: { conditions } }: { machine: ClusterMachine }) {
  const leads = conditions.find(({ type }) => type === 'EtcdLeader');
  return leads === undefined ? null : <Leader since={leads.lastTransitionTime} />;
}

function Leader({ since }: { since: string }) {
  const span = useSpanSince(Date.parse(since));
  return (
    <span title={`for ${span}`}>
      <br />
      <Tag>
        etcd leader<span className="q-hidden"> for {span}</span>
      </Tag>
    </span>
  );
}
