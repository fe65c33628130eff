/**
 * A reduced preview is for a caller who may not read the stored patches, manifests and health checks. It says which of
 * them change, and so confirms a correct guess of a whole text. It quotes none, and tests few guesses at a time.
 */
import type { ClusterSpec } from '../clusters/cluster-spec';
import type { SpecChange } from '../clusters/diff-cluster-spec';
import type { Violation } from '../shared/errors';
import type { MachineStorage } from '../storage/local-volumes';
import { listPatches } from '../templates/spec-patches';
import type { ConfigEffect, ConfigGroup } from './preview-configs';

const ASK = 'Someone who may sync this cluster sees the details with: quorate template diff';

export const BACKUP_NOT_CHECKED: Violation = {
  path: 'ControlPlane.bootstrapSpec',
  code: 'BACKUP_NOT_CHECKED',
  reason: 'The cluster would be restored from a backup, which this preview does not look up.',
  remedy: ASK,
};

function textsOf(spec: ClusterSpec): string[] {
  const items = [
    ...listPatches(spec).map(({ patch }) => patch),
    ...spec.manifests,
    ...(spec.healthChecks ?? []),
  ];
  return items.map(({ content }) => content);
}

/** Whether the stored spec has a text that the caller has not sent. */
export function hasUnsentText(stored: ClusterSpec, sent: ClusterSpec): boolean {
  const known = new Set(textsOf(sent));
  return textsOf(stored).some((text) => !known.has(text));
}

const keyOf = ({ path, code, reason, remedy }: Violation): string =>
  JSON.stringify([path, code, reason, remedy]);

/** @param own the findings of the same template without the stored one, which therefore quote nothing of it */
export function reduceFindings(findings: readonly Violation[], own: readonly Violation[]): Violation[] {
  const safe = new Set(own.map(keyOf));
  const reduced = findings.map((finding) => (safe.has(keyOf(finding)) ? finding : withoutDetails(finding)));
  return [...new Map(reduced.map((finding) => [keyOf(finding), finding])).values()];
}

function withoutDetails({ path, code, file }: Violation): Violation {
  const [outer = ''] = path.split(': ');
  const reason = `${code}: the details depend on what is stored, so this preview leaves them out.`;
  return { ...(file !== undefined && { file }), path: outer, code, reason, remedy: ASK };
}

/** These warnings pass on what machines and Kubernetes have said, which can be stored text. */
const QUOTING_WARNINGS = ['CHANGE_HALTED', 'WEBHOOK_CAN_BLOCK'];

export const reduceWarnings = (warnings: readonly Violation[]): Violation[] =>
  warnings.map((warning) => (QUOTING_WARNINGS.includes(warning.code) ? withoutDetails(warning) : warning));

const BY_WEIGHT: readonly ConfigEffect[] = ['none', 'live', 'reboot'];

/** A set's machines with settings of their own share their worst effect, or each would test a guess of its own. */
export function reduceGroups(groups: readonly ConfigGroup[]): ConfigGroup[] {
  const isPooled = ({ machine, effect }: ConfigGroup): boolean =>
    machine !== undefined && BY_WEIGHT.includes(effect);
  const worst = new Map<string, ConfigGroup>();
  for (const group of groups.filter(isPooled)) {
    const { effect } = worst.get(group.machineSet) ?? group;
    if (BY_WEIGHT.indexOf(group.effect) >= BY_WEIGHT.indexOf(effect)) {
      worst.set(group.machineSet, group);
    }
  }
  const restarts = groups.some(({ restartsApiServer }) => restartsApiServer === true);
  return groups.map(({ restartsApiServer: _, ...group }) => ({
    ...group,
    effect: isPooled(group) ? (worst.get(group.machineSet) ?? group).effect : group.effect,
    reboot: [],
    diff: '',
    ...(restarts && group.role === 'control-plane' && { restartsApiServer: true }),
  }));
}

/** A manifest may name the volumes and their claims. */
export const reduceStorage = (machine: MachineStorage): MachineStorage => ({
  ...machine,
  volumes: machine.volumes?.map(({ node, claim }) => ({
    node,
    name: 'a volume',
    claim: claim && 'not shown',
  })),
});

/** Kernel arguments and annotations are free text too. A list of arguments is one change, and none is compared alone. */
export function reduceChanges(changes: readonly SpecChange[]): SpecChange[] {
  const reduced = changes.map(({ path, change, ...values }): SpecChange => {
    const [, list] = /^((?:.*?\.)??kernelArgs)(?:$|[.[])/s.exec(path) ?? [];
    if (list !== undefined) {
      return { path: list, change: 'changed' };
    }
    return /(^|\.)annotations\./.test(path) ? { path, change } : { path, change, ...values };
  });
  return [...new Map(reduced.map((one) => [JSON.stringify(one), one])).values()];
}
