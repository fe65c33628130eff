/** Warns about machines that a template names but that are not available yet. The cluster waits for them. */
import type { ClusterSpec, MachineSetSpec } from '../../domain/clusters/cluster-spec';
import { setPath } from '../../domain/clusters/set-path';
import type { Violation } from '../../domain/shared/errors';
import { memberPath } from '../../domain/templates/member-path';
import type { CompiledTemplate } from './ports/template-compiler';

interface NamedMachine {
  readonly id: string;
  readonly set: MachineSetSpec;
}

export const namedMachines = ({ controlPlane, workers }: ClusterSpec): NamedMachine[] =>
  [controlPlane, ...workers].flatMap((set) =>
    set.source.kind === 'machines' ? set.source.machineIds.map((id) => ({ id, set })) : [],
  );

export function warnOfAwaited(
  named: readonly NamedMachine[],
  seen: ReadonlyMap<string, { readonly isFree: boolean }>,
  locate: CompiledTemplate['locate'],
): Violation[] {
  return named
    .filter(({ id }) => seen.get(id)?.isFree !== true)
    .map(({ id, set }) => ({
      ...locate(memberPath(setPath(set), id)),
      path: `${setPath(set)}.machines`,
      code: 'MACHINE_AWAITED',
      reason: `The cluster will wait for the machine ${id}: it ${seen.has(id) ? 'belongs to another cluster' : 'has not registered yet'}.`,
      remedy: 'Boot it, or choose a free machine from quorate machine list.',
      missing: id,
    }));
}
