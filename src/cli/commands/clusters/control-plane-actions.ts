import type { ControlPlane } from '../../api/api-types';
import { printText } from '../../output/print-result';
import { relativeAge } from '../../output/relative-age';
import { versionText } from '../../output/shapes';
import { healthLines } from '../../output/verdict-text';
import { backupLines, explainLines, holdText, section } from './cluster-texts';
import type { Session } from '../session';

const mebibytes = (bytes: number): string => `${Math.round(bytes / 2 ** 20)} MiB`;

const refusalLines = ({ refusedActions }: ControlPlane | ControlPlane['machines'][number]): string[] =>
  refusedActions.map(
    ({ action, reason }) => `  cannot ${action === 'remediate' ? 'replace' : action}: ${reason}`,
  );

function machineLines(machine: ControlPlane['machines'][number]): string[] {
  const { name, state, ready, provider, zone, power, message } = machine;
  const place = `provider ${provider}${zone === null ? '' : `, zone ${zone}`}, power ${power}`;
  return [
    `${ready ? '✓' : '✗'} ${name} ${state} (${place})${message === '' ? '' : `: ${message}`}`,
    ...refusalLines(machine),
  ];
}

function etcdLines({ etcd }: ControlPlane): string[] {
  return etcd === null
    ? ['etcd: the member list is unknown']
    : section(
        `etcd: ${etcd.healthy}/${etcd.voters} members healthy, quorum is ${etcd.quorum}`,
        etcd.members.map(({ id, machine, role, health, alarms, sizeBytes, usedBytes }) =>
          [
            `${id} ${machine ?? '(no machine)'} ${role}`,
            health,
            ...alarms,
            ...(sizeBytes === null
              ? []
              : [`${mebibytes(usedBytes ?? sizeBytes)} used of ${mebibytes(sizeBytes)}`]),
          ].join(', '),
        ),
      );
}

function controlPlaneText(plane: ControlPlane, now: number): string {
  const { tenant, cluster, machines, operations, explain, waysOut, move } = plane;
  const lines = [
    ...healthLines(cluster, cluster.name, now),
    `Tenant ${tenant}, size ${cluster.size ?? ''}, Talos ${versionText(cluster, 'talos')}, Kubernetes ${versionText(cluster, 'kubernetes')}`,
    ...(cluster.pause === null ? [] : [`Paused ${holdText(cluster.pause, now)}`]),
    ...(move === null
      ? []
      : [
          `${move.converts ? 'Conversion to hidden nodes' : `Move to ${move.to}`}: ${move.state}${move.message === null ? '' : `; ${move.message}`}`,
        ]),
    ...backupLines(cluster, now),
    ...section(
      'What you can do',
      waysOut.flatMap(({ message, command }) => [message, `  ${command}`]),
    ),
    ...section('Machines', machines.flatMap(machineLines)),
    ...etcdLines(plane),
    ...refusalLines(plane),
    ...section(
      'Recent requests',
      operations.map(
        (one) => `${one.kind} ${one.state}, ${relativeAge(one.createdAt, now)} ago: ${one.message}`,
      ),
    ),
    ...explainLines(explain, now),
  ];
  return `${lines.join('\n')}\n`;
}

export async function show(session: Session, name: string): Promise<void> {
  const plane = await session.api.get('clusters/{cluster}/control-plane', { cluster: name });
  await printText(session, plane, `control-plane/${name}`, (one) => controlPlaneText(one, session.now));
}
