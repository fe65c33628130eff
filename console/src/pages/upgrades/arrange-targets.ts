/** Sorts a component's upgrade targets into those that are offered first, and the rest. */
import type { Schemas } from '../../api/client';

export type Target = Schemas['UpgradeTarget'];

export interface Offer {
  readonly kind: 'Return to the running release' | 'Newest patch' | 'Next minor version';
  readonly target: Target;
}

const minorOf = (version: string): number => Number(version.split('.')[1]);

/** `targets` are newest first. If no release of the next minor version is allowed, its newest says why. */
export function offersOf(current: string, targets: readonly Target[], back?: Target): Offer[] {
  const ahead = (minors: number): Target[] =>
    targets.filter(({ version }) => minorOf(version) - minorOf(current) === minors);
  const patch = ahead(0).find(({ allowed }) => allowed);
  const minor = ahead(1).find(({ allowed }) => allowed) ?? ahead(1)[0];
  return [
    ...(back ? [{ kind: 'Return to the running release', target: back } as const] : []),
    ...(patch ? [{ kind: 'Newest patch', target: patch } as const] : []),
    ...(minor ? [{ kind: 'Next minor version', target: minor } as const] : []),
  ];
}

/** Equal for targets that are refused with the same code and remedy. Empty for an allowed one. */
export const refusalKey = ({ allowed, code = '', remedy = '' }: Target): string =>
  allowed ? '' : `${code} ${remedy}`;

/** Groups the targets that are refused in the same way. The allowed ones come first. */
export function groupByRefusal(targets: readonly Target[]): Target[][] {
  const groups = new Map<string, Target[]>([['', []]]);
  for (const target of targets) {
    const key = refusalKey(target);
    groups.set(key, [...(groups.get(key) ?? []), target]);
  }
  return [...groups.values()].filter((group) => group.length > 0);
}

/** The known issues and earlier failures of the allowed targets. Each names its release. */
export const cautionsOf = (targets: readonly Target[]): string[] =>
  targets
    .flatMap(({ allowed, warnings }) => (allowed ? warnings : []))
    .filter(({ code }) => code === 'TALOS_CAUTION')
    .map(({ reason }) => reason);
