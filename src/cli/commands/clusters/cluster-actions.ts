import type { Explain } from '../../api/api-types';
import { printText } from '../../output/print-result';
import { clusterMachineShape, clusterShape } from '../../output/shapes';
import { confirmName, type Confirmation } from '../../terminal/confirm';
import { showList, showOne, type WatchFlags } from '../../watch/show';
import {
  clusterStatusText,
  type ClusterStatus,
  explainText,
  upgradesText,
  detailsText,
} from './cluster-texts';
import { finishOperation, type WaitFlags } from '../operations/finish-operation';
import { durationFlag, type Session } from '../session';
import { termsQuery, type TermFlags } from '../templates/template-views';

export async function list(
  session: Session,
  flags: WatchFlags & { readonly selector?: string },
): Promise<void> {
  const { selector: labelSelector } = flags;
  const read = () => session.api.list('clusters', { query: { labelSelector } });
  const none = labelSelector === undefined ? {} : { none: 'No cluster matches the selector.' };
  const shape: typeof clusterShape = (now) => ({ ...clusterShape(now), ...none });
  await showList(session, { kinds: ['Cluster'], read, shape }, flags);
}

export async function get(session: Session, name: string, flags: WatchFlags): Promise<void> {
  const read = () => session.api.get('clusters/{cluster}', { cluster: name });
  await showOne(
    session,
    {
      kinds: ['Cluster'],
      read,
      shape: clusterShape,
      ...(flags.watch !== true && session.format !== 'wide' && { text: detailsText }),
    },
    flags,
  );
}

export async function status(session: Session, name: string, flags: WatchFlags): Promise<void> {
  const read = async (): Promise<ClusterStatus> => {
    const [cluster, machines, operations] = await Promise.all([
      session.api.get('clusters/{cluster}', { cluster: name }),
      session.api.list('clusters/{cluster}/machines', { cluster: name }),
      session.api.list('operations', { query: { cluster: name }, limit: 1 }),
    ]);
    return { ...cluster, machines, operation: operations[0] ?? null };
  };
  const kinds = ['Cluster', 'ClusterMachine', 'Operation'];
  await showOne(session, { kinds, read, shape: clusterShape, text: clusterStatusText }, flags);
}

export async function explain(session: Session, name: string, flags: WatchFlags): Promise<void> {
  const read = () => session.api.get('clusters/{cluster}/explain', { cluster: name });
  const shape = () => ({ noun: 'cluster', name: (e: Explain) => e.cluster, none: '', columns: [] });
  await showOne(session, { kinds: ['Cluster'], read, shape, text: explainText }, flags);
}

export async function machines(session: Session, name: string, flags: WatchFlags): Promise<void> {
  const read = () => session.api.list('clusters/{cluster}/machines', { cluster: name });
  await showList(session, { kinds: ['ClusterMachine'], read, shape: clusterMachineShape }, flags);
}

export async function remove(
  session: Session,
  name: string,
  flags: WaitFlags & Confirmation & TermFlags,
): Promise<void> {
  durationFlag('--timeout', flags.timeout);
  // Fails before the prompt if the cluster does not exist.
  const { pause } = await session.api.get('clusters/{cluster}', { cluster: name });
  if (pause !== null) {
    session.terminal.err(`${name} is paused, so the deletion waits until it is resumed.\n`);
  }
  await confirmName(session.terminal, name, flags);
  const operation = await session.api.delete('clusters/{cluster}', {
    cluster: name,
    query: termsQuery(flags),
  });
  return finishOperation(session, operation, flags);
}

export async function upgrades(session: Session, name: string): Promise<void> {
  const found = await session.api.get('clusters/{cluster}/upgrades', { cluster: name });
  await printText(session, found, `cluster/${found.cluster}`, upgradesText);
  const part = found.talos.targets.some((one) => one.allowed) ? 'talos' : 'kubernetes';
  const allowed = found[part].targets.filter((one) => one.allowed);
  const cautions = allowed.map(
    ({ warnings }) => warnings.filter(({ code }) => code === 'TALOS_CAUTION').length,
  );
  // Every release of a minor version can have a known issue, and a cluster cannot skip that version.
  const target = allowed[cautions.indexOf(allowed.length > 1 ? Math.min(...cautions) : 0)];
  const next = target && `--${part} ${target.version}`;
  const flag = found.talosReturn?.allowed === true ? `--talos ${found.talosReturn.version}` : next;
  if (flag !== undefined) {
    session.terminal.err(`Next: quorate cluster upgrade ${name} ${flag}\n`);
  }
}

export async function retryUpgrade(session: Session, name: string, flags: WaitFlags): Promise<void> {
  durationFlag('--timeout', flags.timeout);
  const operation = await session.api.post('clusters/{cluster}/upgrade:retry', { cluster: name });
  return finishOperation(session, operation, flags);
}
