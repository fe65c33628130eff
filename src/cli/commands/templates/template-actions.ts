import type {
  CheckedTemplate,
  ClusterMachine,
  Operation,
  SyncPreview,
  TemplateStatus,
} from '../../api/api-types';
import { usageError } from '../../cli-error';
import { waitForOperation } from '../../operation/wait-for-operation';
import { plain } from '../../output/plain-text';
import { printOne, type Shape } from '../../output/print-result';
import { readTemplate, type TemplateBody } from '../../template/read-template';
import { clusterNameOf } from '../../template/referenced-files';
import { confirmName, type Confirmation } from '../../terminal/confirm-name';
import type { Terminal } from '../../terminal/terminal';
import { runAction, type ChangeFlags } from '../run-action';
import { finishOperation, type WaitFlags } from '../operations/finish-operation';
import { durationFlag, openSession, type Session } from '../session';
import { termsQuery, warn, type FileFlags, type TermFlags } from './template-views';

const CHECKED: Shape<CheckedTemplate> = { noun: 'cluster', name: (c) => c.cluster, columns: [] };
const STATUS: Shape<TemplateStatus> = { noun: 'cluster', name: (s) => s.cluster, columns: [] };

export async function validate(terminal: Terminal, flags: FileFlags): Promise<void> {
  const session = await openSession(terminal, flags);
  const body = await readTemplate(terminal, flags.file);
  const checked = await session.api.post<CheckedTemplate>(session.api.inTenant('templates:validate'), body);
  warn(terminal, checked.warnings);
  const text = `${body.fileName} is valid (cluster ${checked.cluster})\n`;
  await printOne(terminal, session.format, checked, CHECKED, () => text);
}

export async function sync(terminal: Terminal, flags: FileFlags & TermFlags & ChangeFlags): Promise<void> {
  const session = await openSession(terminal, flags);
  const body = await readTemplate(terminal, flags.file);
  const query = termsQuery(flags);
  const { api } = session;
  const fetchPreview = (): Promise<SyncPreview> =>
    api.post(api.inTenant('templates:preview'), body, { query });
  return runAction(session, { path: api.inTenant('templates:sync'), body, query, fetchPreview }, flags);
}

type StatusTree = TemplateStatus & { readonly machines: readonly ClusterMachine[] };

/** Formats the cluster, its problems, its machines by set, and the latest operation. */
function statusText({ cluster, exists, inSync, status, operation, machines }: StatusTree): string {
  if (!exists || status === null) {
    return `${cluster}: does not exist\n`;
  }
  const sets = [...new Set(machines.map(({ set }) => set))];
  const lines = [
    `${cluster}: ${status.state}, ${inSync ? 'in sync with the template' : 'out of sync with the template'}`,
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
  const found = await api.post<TemplateStatus>(api.inTenant('templates:status'), body);
  const machines = found.exists
    ? await api.list<ClusterMachine>(api.inTenant(`clusters/${encodeURIComponent(found.cluster)}/machines`))
    : [];
  return { ...found, machines };
}

export async function status(terminal: Terminal, flags: FileFlags & WaitFlags): Promise<void> {
  const timeoutMs = durationFlag('--timeout', flags.timeout);
  const session = await openSession(terminal, flags);
  const body = await readTemplate(terminal, flags.file);
  const first = await readStatus(session, body);
  if (flags.wait === true && first.operation !== null) {
    await waitForOperation(session.api, terminal, first.operation, { timeoutMs });
  }
  const found = flags.wait === true ? await readStatus(session, body) : first;
  return printOne(terminal, session.format, found, STATUS, () => statusText(found));
}

export async function remove(terminal: Terminal, flags: FileFlags & WaitFlags & Confirmation): Promise<void> {
  durationFlag('--timeout', flags.timeout);
  const session = await openSession(terminal, flags);
  const body = await readTemplate(terminal, flags.file);
  const name = clusterNameOf(body.template);
  if (name === undefined) {
    throw usageError(
      `${body.fileName} must define exactly one cluster`,
      `quorate template validate -f ${flags.file}`,
    );
  }
  await confirmName(terminal, name, flags);
  const operation = await session.api.post<Operation>(session.api.inTenant('templates:delete'), body);
  return finishOperation(session, operation, flags);
}
