import type { Cluster, ClusterMachine, ClusterUpgrades, Explain, Operation } from '../../api/api-types';
import { printOne } from '../../output/print-result';
import { clusterMachineShape, clusterShape } from '../../output/shapes';
import { confirmName, type Confirmation } from '../../terminal/confirm-name';
import type { Terminal } from '../../terminal/terminal';
import { showList, showOne, type WatchFlags } from '../../watch/show';
import { clusterPath } from './cluster-path';
import { clusterStatusText, type ClusterStatus, explainText, upgradesText } from './cluster-texts';
import { finishOperation, type WaitFlags } from '../operations/finish-operation';
import { durationFlag, openSession, type SessionFlags } from '../session';

export async function list(terminal: Terminal, flags: WatchFlags): Promise<void> {
  const session = await openSession(terminal, flags);
  const { api } = session;
  const read = () => api.list<Cluster>(api.inTenant('clusters'));
  await showList(session, { kinds: ['Cluster'], read, shape: clusterShape }, flags);
}

export async function get(terminal: Terminal, name: string, flags: WatchFlags): Promise<void> {
  const session = await openSession(terminal, flags);
  const read = () => session.api.get<Cluster>(clusterPath(session, name));
  await showOne(session, { kinds: ['Cluster'], read, shape: clusterShape }, flags);
}

export async function status(terminal: Terminal, name: string, flags: WatchFlags): Promise<void> {
  const session = await openSession(terminal, flags);
  const { api } = session;
  const read = async (): Promise<ClusterStatus> => {
    const [cluster, machines, operations] = await Promise.all([
      api.get<Cluster>(clusterPath(session, name)),
      api.list<ClusterMachine>(clusterPath(session, name, '/machines')),
      api.list<Operation>(api.inTenant('operations'), { cluster: name }, 1),
    ]);
    return { ...cluster, machines, operation: operations[0] ?? null };
  };
  const kinds = ['Cluster', 'ClusterMachine', 'Operation'];
  await showOne(session, { kinds, read, shape: clusterShape, text: clusterStatusText }, flags);
}

export async function explain(terminal: Terminal, name: string, flags: WatchFlags): Promise<void> {
  const session = await openSession(terminal, flags);
  const read = () => session.api.get<Explain>(clusterPath(session, name, '/explain'));
  const shape = () => ({ noun: 'cluster', name: (e: Explain) => e.cluster, none: '', columns: [] });
  await showOne(session, { kinds: ['Cluster'], read, shape, text: explainText }, flags);
}

export async function machines(terminal: Terminal, name: string, flags: WatchFlags): Promise<void> {
  const session = await openSession(terminal, flags);
  const read = () => session.api.list<ClusterMachine>(clusterPath(session, name, '/machines'));
  await showList(session, { kinds: ['ClusterMachine'], read, shape: clusterMachineShape }, flags);
}

export async function remove(
  terminal: Terminal,
  name: string,
  flags: SessionFlags & WaitFlags & Confirmation,
): Promise<void> {
  durationFlag('--timeout', flags.timeout);
  const session = await openSession(terminal, flags);
  await session.api.get<Cluster>(clusterPath(session, name)); // fail before prompting if the cluster does not exist
  await confirmName(terminal, name, flags);
  return finishOperation(session, await session.api.delete<Operation>(clusterPath(session, name)), flags);
}

export async function upgrades(terminal: Terminal, name: string, flags: SessionFlags): Promise<void> {
  const session = await openSession(terminal, flags);
  const found = await session.api.get<ClusterUpgrades>(clusterPath(session, name, '/upgrades'));
  const shape = { noun: 'cluster', name: (u: ClusterUpgrades) => u.cluster, columns: [] };
  await printOne(terminal, session.format, found, shape, upgradesText);
  const next = (['talos', 'kubernetes'] as const).flatMap((part) =>
    found[part].targets.filter(({ allowed }) => allowed).map(({ version }) => `--${part} ${version}`),
  );
  if (next[0] !== undefined) {
    terminal.err(`Next: quorate cluster start-upgrade ${name} ${next[0]}\n`);
  }
}

export async function retryUpgrade(
  terminal: Terminal,
  name: string,
  flags: SessionFlags & WaitFlags,
): Promise<void> {
  durationFlag('--timeout', flags.timeout);
  const session = await openSession(terminal, flags);
  const operation = await session.api.post<Operation>(clusterPath(session, name, '/upgrade:retry'), {});
  return finishOperation(session, operation, flags);
}
