import { describeWriter } from '../../../domain/shared/display-labels';
import type { ClusterMachine, TemplateStatus } from '../../api/api-types';
import { usageError } from '../../cli-error';
import { refuseHalts } from '../../operation/report-halts';
import { waitForOperation } from '../../operation/wait-for-operation';
import { healthCell } from '../../output/verdict-text';
import { plain } from '../../output/plain-text';
import { printText } from '../../output/print-result';
import { readTemplate, type TemplateBody } from '../../template/read-template';
import { clusterNameOf } from '../../template/referenced-files';
import { confirmName, type Confirmation } from '../../terminal/confirm';
import { forEachTemplate, type FilesFlags } from './template-batch';
import { finishOperation, type WaitFlags } from '../operations/finish-operation';
import { durationFlag, type Session } from '../session';
import { termsQuery, warn, type FileFlags, type TermFlags } from './template-views';

export const validate = (session: Session, flags: FilesFlags): Promise<void> =>
  forEachTemplate(session, flags, validateOne);

async function validateOne(session: Session, body: TemplateBody): Promise<string> {
  const checked = await session.api.post('templates:validate', { body });
  warn(session.terminal, checked.warnings);
  const text = `${body.fileName} is valid (cluster ${checked.cluster})\n`;
  await printText(session, checked, `cluster/${checked.cluster}`, () => text);
  return 'valid';
}

type StatusTree = TemplateStatus & { readonly machines: readonly ClusterMachine[] };

/** Formats the cluster, its problems, its machines by set, and the latest operation. */
function statusText(found: StatusTree): string {
  const { cluster, exists, lastWriter, status, operation, machines } = found;
  if (!exists || status === null) {
    return `${cluster}: does not exist\n`;
  }
  const sets = [...new Set(machines.map(({ set }) => set))];
  const lines = [
    `${cluster}: ${healthCell(status)}, ${describeSync(found)}`,
    ...(lastWriter ? [`  last written with ${describeWriter(lastWriter)} by ${lastWriter.by}`] : []),
    ...status.conditions
      .filter((c) => c.status !== 'True')
      .map((c) => `  ${c.type} ${c.status} ${c.reason}: ${c.message}`),
    ...sets.flatMap((set) =>
      setLines(
        set,
        machines.filter((m) => m.set === set),
      ),
    ),
    ...(operation === null ? [] : [`  operation ${operation.id}: ${operation.kind} ${operation.state}`]),
  ];
  return `${lines.map(plain).join('\n')}\n`;
}

function describeSync({ inSync, halts }: TemplateStatus): string {
  if (!inSync) {
    return 'out of sync with the template';
  }
  return halts.length === 0 ? 'in sync with the template' : 'a halted change of the template is not applied';
}

function setLines(set: string, machines: readonly ClusterMachine[]): string[] {
  const ready = machines.filter((m) => m.ready).length;
  return [
    `  ${set}: ${ready} of ${machines.length} ready`,
    ...machines.map(({ name, state, talosVersion, message }) =>
      ['    ' + name, state, talosVersion ?? '', message].filter((part) => part !== '').join('  '),
    ),
  ];
}

async function readStatus({ api }: Session, body: TemplateBody): Promise<StatusTree> {
  const found = await api.post('templates:status', { body });
  const machines = found.exists
    ? await api.list('clusters/{cluster}/machines', { cluster: found.cluster })
    : [];
  return { ...found, machines };
}

export function status(session: Session, flags: FilesFlags & WaitFlags): Promise<void> {
  durationFlag('--timeout', flags.timeout);
  return forEachTemplate(session, flags, (own, body) => statusOfOne(own, body, flags));
}

async function statusOfOne(session: Session, body: TemplateBody, flags: WaitFlags): Promise<string> {
  const timeoutMs = durationFlag('--timeout', flags.timeout);
  const first = await readStatus(session, body);
  if (flags.wait === true && first.operation !== null) {
    await waitForOperation(session.api, session.terminal, first.operation, { timeoutMs });
  }
  const found = flags.wait === true ? await readStatus(session, body) : first;
  await printText(session, found, `cluster/${found.cluster}`, () => statusText(found));
  if (flags.wait === true) {
    // The newest operation can succeed beside a halted change.
    refuseHalts(found.cluster, found.halts, `an earlier change to ${found.cluster} is halted`);
  }
  if (!found.exists) {
    return 'missing';
  }
  return found.inSync ? 'in-sync' : 'out-of-sync';
}

export async function remove(
  session: Session,
  flags: FileFlags & WaitFlags & Confirmation & TermFlags,
): Promise<void> {
  durationFlag('--timeout', flags.timeout);
  const body = await readTemplate(session.terminal, flags.file);
  const name = clusterNameOf(body.template);
  if (name === undefined) {
    throw usageError(
      `${body.fileName} must define exactly one cluster`,
      `quorate template validate -f ${flags.file}`,
    );
  }
  await confirmName(session.terminal, name, flags);
  const operation = await session.api.post('templates:delete', {
    body,
    cluster: name,
    query: termsQuery(flags),
  });
  return finishOperation(session, operation, flags);
}
