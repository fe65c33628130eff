/** Lists what a tenant can do about a wait, for clients that offer a control instead of a command. */
import type { AccessKey } from '../../access/access-matrix';
import { CONFIG_HALTS } from '../config/config-conditions';
import type { StuckObject } from '../model/cluster-plan';
import { RESIZE_HALTED } from '../observe/changes/standing-failures';
import { ANY_MACHINE, readTenantCommand, type TenantCommandName } from './advised-commands';

export const ACCESS_OF_REMEDY = {
  'edit-template': { resource: 'template', verb: 'sync' },
  'choose-version': { resource: 'cluster', verb: 'start-upgrade' },
  retry: { resource: 'cluster', verb: 'retry-upgrade' },
  resume: { resource: 'cluster', verb: 'resume' },
  'resume-rollout': { resource: 'cluster', verb: 'resume-upgrade' },
  'start-window': { resource: 'cluster', verb: 'start-upgrade' },
  restore: { resource: 'backup', verb: 'restore' },
  'cancel-restore': { resource: 'backup', verb: 'cancel-restore' },
  'read-kernel-log': { resource: 'machine', verb: 'read-log' },
  replace: { resource: 'cluster-machine', verb: 'remediate' },
  'force-delete': { resource: 'cluster-machine', verb: 'force-end' },
  unprotect: { resource: 'cluster-machine', verb: 'unkeep' },
  unlock: { resource: 'cluster-machine', verb: 'unlock' },
} as const satisfies Record<string, AccessKey>;
export type RemedyKind = keyof typeof ACCESS_OF_REMEDY;
export const REMEDY_KINDS = Object.keys(ACCESS_OF_REMEDY) as RemedyKind[];

export interface RemedyRequest {
  readonly kind: RemedyKind;
  /** Its name, or its ID for a kernel log. Null if the request is for the cluster, or the user must choose one. */
  readonly machine: string | null;
}

/** `explain` only repeats the advice. */
const KIND_OF_COMMAND: Readonly<Record<TenantCommandName, RemedyKind | undefined>> = {
  explain: undefined,
  resume: 'resume',
  resumeRollout: 'resume-rollout',
  retry: 'retry',
  startWindow: 'start-window',
  sync: 'edit-template',
  listUpgrades: 'choose-version',
  returnToTalos: 'choose-version',
  resize: 'edit-template',
  listBackups: 'restore',
  restore: 'restore',
  cancelRestore: 'cancel-restore',
  kernelLog: 'read-kernel-log',
  replace: 'replace',
  forceDelete: 'force-delete',
  unprotect: 'unprotect',
  unlock: 'unlock',
};

/** The argument of a command that names its machine. */
const MACHINE_ARGUMENT: Readonly<Partial<Record<RemedyKind, number>>> = {
  'read-kernel-log': 0,
  replace: 1,
  'force-delete': 1,
  unprotect: 1,
  unlock: 1,
};

const HALTS_OF_TEMPLATE: readonly string[] = [...CONFIG_HALTS, RESIZE_HALTED];

type Advised = Pick<StuckObject, 'actor' | 'command' | 'waitsFor'>;

export function remedyRequests({ actor, command, waitsFor }: Advised): RemedyRequest[] {
  const read = command === undefined ? undefined : readTenantCommand(command);
  const kind = read && KIND_OF_COMMAND[read.name];
  if (read === undefined || kind === undefined) {
    return [];
  }
  const named = read.args[MACHINE_ARGUMENT[kind] ?? -1];
  const advised = { kind, machine: named === undefined || named === ANY_MACHINE ? null : named };
  if (kind !== 'retry' || actor !== 'tenant') {
    return [advised];
  }
  // A tenant can also correct its own change, instead of trying it again.
  const correction = HALTS_OF_TEMPLATE.includes(waitsFor) ? 'edit-template' : 'choose-version';
  return [{ kind: correction, machine: null }, advised];
}
