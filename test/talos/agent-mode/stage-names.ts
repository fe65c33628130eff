/** The stages that `--agent` runs, and which of them `--stages` may select together. */

export const STAGE_NAMES = [
  'create',
  'application',
  'add-workers',
  'add-ons',
  'replace-pool',
  'waiting-extension',
  'start-writers',
  'check',
  'lose-only-machine',
  'move-only-machine',
  'grow',
  'lose-leader',
  'reboot-member',
  'outage',
  'move',
  'bad-config',
  'upgrade-kubernetes',
  'upgrade-talos',
  'rotate-ca',
  'rotate-keys',
  'rotate-identity',
  'patch-talos',
  'bad-upgrade',
  'bad-release',
  'resize',
  'restore',
  'check-again',
  'delete',
] as const;
export type StageName = (typeof STAGE_NAMES)[number];

/**
 * `outage` takes 40 minutes, `waiting-extension` 25 and `rotate-keys` up to an hour. `application` needs an agent with
 * service addresses, `patch-talos`, `bad-upgrade` and `bad-release` each need another release, and `resize` a
 * control plane that has not grown.
 */
export const ON_REQUEST: readonly StageName[] = [
  'application',
  'waiting-extension',
  'outage',
  'rotate-keys',
  'patch-talos',
  'bad-upgrade',
  'bad-release',
  'resize',
];
export const DEFAULT_STAGES: readonly StageName[] = STAGE_NAMES.filter((name) => !ON_REQUEST.includes(name));

const ALWAYS: readonly StageName[] = ['create', 'delete'];

const NEEDS: Readonly<Partial<Record<StageName, readonly StageName[]>>> = {
  'add-ons': ['add-workers'],
  'replace-pool': ['add-workers'],
  'waiting-extension': ['add-workers'],
  'start-writers': ['add-workers'],
  check: ['add-workers'],
  'lose-leader': ['grow'],
  'reboot-member': ['grow'],
  outage: ['add-workers'],
  move: ['grow'],
  'rotate-keys': ['add-ons', 'start-writers'],
  'rotate-identity': ['add-workers'],
  'bad-release': ['grow'],
  'check-again': ['add-workers'],
};

export const DESTROYING_STAGES: readonly StageName[] = ['lose-only-machine', 'lose-leader'];

/**
 * Reads a comma-separated list. The stages keep their fixed order, and `create` and `delete` always run.
 * @throws Error for an unknown stage, or one that needs a stage that the list lacks or cannot follow another.
 */
export function selectStages(list: string): readonly StageName[] {
  const asked = list.split(',').map((name) => name.trim());
  const unknown = asked.find((name) => !STAGE_NAMES.some((known) => known === name));
  if (unknown !== undefined) {
    throw new Error(`There is no stage "${unknown}". Use some of: ${STAGE_NAMES.join(',')}.`);
  }
  const selected = STAGE_NAMES.filter((name) => asked.includes(name) || ALWAYS.includes(name));
  for (const name of selected) {
    const needed = NEEDS[name]?.find((other) => !selected.includes(other));
    if (needed !== undefined) {
      throw new Error(`The stage ${name} needs ${needed}. Add it to the list.`);
    }
  }
  if (selected.includes('resize') && selected.includes('grow')) {
    throw new Error('The stage resize needs a control plane of one machine. Remove grow from the list.');
  }
  return selected;
}
