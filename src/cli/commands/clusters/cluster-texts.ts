/**
 * The output of three commands that begin with the verdict. `cluster get` then shows the settings, `cluster status` the
 * checks and machines, and `cluster explain` what happens next.
 */
import { displayLabel, formatViolation } from '../../../domain/shared/display-labels';
import { plain } from '../../output/plain-text';
import type {
  ClusterUpgrades,
  UpgradeRun,
  UpgradeTarget,
  Cluster,
  ClusterMachine,
  Condition,
  Explain,
  Hold,
  Operation,
  Replacement,
} from '../../api/api-types';
import { duration, relativeAge } from '../../output/relative-age';
import { versionText } from '../../output/shapes';
import { maintenanceLines } from '../maintenance/maintenance-actions';
import { labelsText } from '../../output/labels';
import { healthLines, incidentOf, verdictOf } from '../../output/verdict-text';
import { expiryLines } from '../../output/expiry-text';

export interface ClusterStatus extends Cluster {
  readonly machines: readonly ClusterMachine[];
  readonly operation: Operation | null;
}

const problemLine = ({ status, type, reason, message }: Condition): string =>
  `${status === 'False' ? '✗' : '?'} ${type} (${displayLabel(reason)}): ${message}`;

/** These two sum up the other conditions, which the verdict does better. */
const SUMMARY_CONDITIONS: readonly string[] = ['Ready', 'Available'];

const detailsOf = (judged: Cluster | Explain): readonly Condition[] =>
  judged.conditions.filter(
    ({ type }) => verdictOf(judged) === undefined || !SUMMARY_CONDITIONS.includes(type),
  );

function conditionLines(conditions: readonly Condition[]): string[] {
  const bad = conditions.filter((c) => c.status !== 'True');
  const good = conditions.length - bad.length;
  const passed =
    bad.length === 0 ? `All ${good} checks passed` : `${good} of ${conditions.length} checks passed`;
  return [...bad.map((c) => `  ${problemLine(c)}`), ...(good === 0 ? [] : [`  ✓ ${passed}`])];
}

function machineLines(machines: readonly ClusterMachine[]): string[] {
  const sets = [...new Set(machines.map((m) => m.set))];
  return sets.flatMap((set) => {
    const members = machines.filter((m) => m.set === set);
    const ready = members.filter((m) => m.ready).length;
    const missing = members.filter((m) => !m.ready);
    return [
      `  ${set}: ${ready}/${members.length} ready`,
      ...missing.map((m) => `    ✗ ${m.name} ${m.state}${m.message === '' ? '' : `: ${m.message}`}`),
    ];
  });
}

/** Formats who set a pause or lock, when and why, such as `by token:ci 5m ago: sale`. */
export const holdText = ({ by, at, reason }: Hold, now: number): string =>
  plain(`by ${by} ${relativeAge(at, now)} ago: ${reason}`);

export function upgradeRunText(run: UpgradeRun, now: number): string {
  const { cluster, state, talosVersion, kubernetesVersion, hold, clusterPause, conditions } = run;
  // Nobody orders a halt.
  const also = state === 'Halted' ? ', and also stopped' : '';
  const lines = [
    `${cluster}: ${state}${hold === null ? '' : `${also} ${holdText(hold, now)}`}`,
    ...(clusterPause === null ? [] : [`The whole cluster is paused ${holdText(clusterPause, now)}`]),
    `Target: Talos ${talosVersion}, Kubernetes ${kubernetesVersion}`,
    ...conditionLines(conditions),
  ];
  return `${lines.join('\n')}\n`;
}

export function backupLines({ backup }: Cluster, now: number): string[] {
  if (backup.newestAt === null && backup.intervalSeconds === 0) {
    return [];
  }
  const { newestAt, intervalSeconds, wantedIntervalSeconds: wanted, lastFailure } = backup;
  const newest = newestAt === null ? 'none yet' : `${relativeAge(newestAt, now)} ago`;
  const schedule = intervalSeconds === 0 ? 'not scheduled' : `every ${duration(intervalSeconds * 1000)}`;
  const slower = intervalSeconds > wanted ? `; etcd is too large for ${duration(wanted * 1000)}` : '';
  return [
    `Last backup: ${newest} (${schedule}${slower})`,
    ...(lastFailure === null ? [] : [`  ✗ the last attempt failed: ${lastFailure.message}`]),
  ];
}

export const poolSizeText = ({ size, autoscale }: Cluster['pools'][number]): string =>
  autoscale ? `${autoscale.min} to ${autoscale.max}` : String(size ?? 'unlimited');

export function detailsText(cluster: Cluster, now: number): string {
  const { pools, labels } = cluster;
  const poolTexts = pools.map(
    (pool) => `${pool.name} (${poolSizeText(pool)} x ${pool.machineClass ?? 'own machine'})`,
  );
  const lines = [
    ...healthLines(cluster, cluster.name, now),
    ...(cluster.pause === null ? [] : [`Paused ${holdText(cluster.pause, now)}`]),
    `Control plane: ${cluster.managed ? `managed ${cluster.size ?? ''}` : 'own machines'}`,
    `Versions: Talos ${versionText(cluster, 'talos')}, Kubernetes ${versionText(cluster, 'kubernetes')}`,
    `Endpoint: ${cluster.endpoint}`,
    `Worker pools: ${poolTexts.join(', ') || 'none'}`,
    `Labels: ${labelsText(labels) || 'none'}`,
    `Deletion protection: ${cluster.deletionProtection ? 'on' : 'off'}`,
    ...expiryLines(cluster, now),
    `Created: ${relativeAge(cluster.createdAt, now)} ago`,
  ];
  return `${lines.map(plain).join('\n')}\n`;
}

export function clusterStatusText(status: ClusterStatus, now: number): string {
  const { name, operation, pause } = status;
  const lines = [
    ...healthLines(status, name, now),
    ...(pause === null ? [] : [`Paused ${holdText(pause, now)}`]),
    ...expiryLines(status, now),
    ...backupLines(status, now),
    'Conditions',
    ...conditionLines(detailsOf(status).filter(({ type }) => type !== 'Paused')),
    'Machines',
    ...(status.machines.length === 0 ? ['  none yet'] : machineLines(status.machines)),
    ...(operation === null
      ? []
      : [
          `Operation ${operation.id}: ${operation.kind} ${operation.state}, ${relativeAge(operation.createdAt, now)} ago`,
        ]),
  ];
  return `${lines.join('\n')}\n`;
}

function arithmetic(values: Readonly<Record<string, unknown>> | undefined): string {
  const words = Object.entries(values ?? {}).map(
    ([name, value]) => `${name} ${typeof value === 'string' ? value : JSON.stringify(value)}`,
  );
  return words.length === 0 ? '' : `  ${words.join(', ')}`;
}

export function section(title: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : [title, ...lines.map((line) => `  ${line}`)];
}

function replacementLine(done: Replacement, now: number): string {
  const { machine, outcome, startedAt, reason, message, attempt } = done;
  const again = attempt > 1 ? `, attempt ${attempt}` : '';
  const when = `${relativeAge(startedAt, now)} ago`;
  return `${machine} ${outcome}${again}, ${when}: ${message} (${reason})${arithmetic(done.arithmetic)}`;
}

const lostWritesLines = ({ lostWrites: lost }: Explain, now: number): string[] =>
  lost === null
    ? []
    : [`${relativeAge(lost.endedAt, now)} ago: writes from ${lost.from} until ${lost.until} are lost`];

export const explainText = (explain: Explain, now: number): string =>
  `${[...healthLines(explain, explain.cluster, now), ...explainLines(explain, now)].join('\n')}\n`;

const ACTORS = { tenant: '[tenant] ', platform: '[platform] ', nobody: '' } as const;

export function explainLines(explain: Explain, now: number): string[] {
  const { maintenance, advice } = explain;
  const isAdvised = (wait: Explain['waiting'][number]): boolean =>
    advice.some((one) => one.on === wait.on && one.cause === wait.cause);
  return [
    ...(incidentOf(explain) === undefined ? [`Progress: ${explain.summary}`] : []),
    ...section(
      'Stuck',
      advice.flatMap(({ on, message, actor, action }) => [
        `${on}: ${message}`,
        `  ${ACTORS[actor]}${action}`,
      ]),
    ),
    ...section(
      'Next',
      explain.next.map((step) => `${displayLabel(step.type)} ${step.target}: ${step.because}`),
    ),
    ...section('Running', explain.transfer === null ? [] : [explain.transfer.message]),
    ...section(
      'Waiting',
      explain.waiting.filter((wait) => !isAdvised(wait)).map((wait) => `${wait.on}: ${wait.message}`),
    ),
    ...section(
      'Refused',
      explain.refused.map(
        (r) => `${displayLabel(r.action)} ${r.target}: ${displayLabel(r.reason)}${arithmetic(r.arithmetic)}`,
      ),
    ),
    ...section('Maintenance', maintenanceLines(maintenance)),
    ...section(
      'Replaced machines',
      explain.replacements.map((done) => replacementLine(done, now)),
    ),
    ...section('Restored from a backup', lostWritesLines(explain, now)),
    ...section(
      'Unmet conditions',
      detailsOf(explain)
        .filter(({ status }) => status !== 'True')
        .map(problemLine),
    ),
  ];
}

/** Lists Talos and Kubernetes upgrade targets, newest first, with the reason for each refused one. */
const RETURNS = 'Gives the upgrade up. Every machine still runs this release, so none changes.';

export function upgradesText({ talos, kubernetes, talosReturn }: ClusterUpgrades): string {
  const back = talosReturn === undefined ? [] : [`  ${targetLine(talosReturn, RETURNS)}`];
  return [...upgradeLines('Talos', talos), ...back, ...upgradeLines('Kubernetes', kubernetes)]
    .map((line) => `${plain(line)}\n`)
    .join('');
}

function upgradeLines(what: string, { current, targets }: ClusterUpgrades['talos']): string[] {
  const none = targets.length === 0 ? ['  no newer versions'] : [];
  return [`${what} ${current}`, ...none, ...targets.map((target) => `  ${targetLine(target)}`)];
}

function targetLine(
  { version, allowed, reason = '', remedy = '', warnings }: UpgradeTarget,
  note = '',
): string {
  const said = allowed
    ? [note, ...warnings.map((warning) => warning.reason)].join(' ').trim()
    : formatViolation({ reason, remedy });
  return [version.padEnd(10), allowed ? 'yes' : 'no ', said].join(' ').trimEnd();
}
