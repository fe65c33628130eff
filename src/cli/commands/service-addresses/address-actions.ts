/** `quorate cluster address`. */
import type { ServiceAddresses } from '../../api/api-types';
import { CliError } from '../../cli-error';
import { plain } from '../../output/plain-text';
import { isTable, printForPrograms, printList } from '../../output/print-result';
import { relativeAge } from '../../output/relative-age';
import { countFlag, type Session } from '../session';
import { runChange, type ChangeFlags } from '../templates/run-change';
import { TEMPLATE_PATHS } from '../../../domain/shared/name-inputs';

const scaleCommand = (cluster: string): string => `quorate cluster address scale ${cluster} 1`;

async function read({ api, terminal }: Session, cluster: string): Promise<ServiceAddresses> {
  const found = await api.get('clusters/{cluster}/service-addresses', { cluster });
  if (found.notice !== null && found.items.length > 0) {
    terminal.err(`${plain(found.notice)}\n`);
  }
  return found;
}

export async function list(session: Session, cluster: string): Promise<void> {
  const found = await read(session, cluster);
  if (!isTable(session.format) && session.format !== 'name') {
    return printForPrograms(session, found);
  }
  await printList(session, found.items, {
    noun: 'address',
    name: ({ address }) => address,
    none: `No service addresses. Ask for one: ${scaleCommand(cluster)}`,
    columns: [
      { title: 'ADDRESS', cell: ({ address }) => address },
      { title: 'STATE', cell: ({ state }) => state },
      { title: 'AGE', cell: ({ assignedAt }) => relativeAge(assignedAt, session.now) },
    ],
  });
}

export function scale(session: Session, cluster: string, count: string, flags: ChangeFlags): Promise<void> {
  const body = { serviceAddresses: countFlag('the count', count) };
  return runChange(session, 'clusters/{cluster}:scale', { cluster, body }, flags, [
    [TEMPLATE_PATHS.serviceAddresses, 'the count', count],
  ]);
}

export async function printMetalLb(session: Session, cluster: string): Promise<void> {
  const { items, metallb } = await read(session, cluster);
  if (items.length === 0) {
    throw new CliError(`${cluster} has no service addresses`, { next: scaleCommand(cluster) });
  }
  if (metallb === null) {
    throw new CliError(`no pool of ${cluster} is on the provider of its service addresses`, {
      next: 'add a pool of the machine class that it had when it got them',
    });
  }
  session.terminal.out(metallb);
}
