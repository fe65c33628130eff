import type { ClusterMachine } from '../../../api/cluster';
import { Tag } from '../../../ui/state';

export const MARKS: Readonly<Record<string, string>> = {
  lock: 'locked',
  keep: 'protected',
  replace: 'replacement pending',
  end: 'removal forced',
  'skip-drain': 'drain skipped',
  'restart-kubelet': 'kubelet restart requested',
  reboot: 'reboot requested',
  'power-cycle': 'power cycle requested',
};

export const Marks = ({ marks }: Pick<ClusterMachine, 'marks'>) =>
  marks.map(({ kind, reason, by }) => (
    <span key={kind} title={`${reason} (${by})`}>
      {' '}
      <Tag tone="warn">{MARKS[kind] ?? kind}</Tag>
    </span>
  ));
