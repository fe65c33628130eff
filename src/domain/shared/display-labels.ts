/** Labels for the names of steps, conditions, reasons and stages, which are part of the API and cannot change. */

const LABELS = new Map(
  Object.entries({
    AskForBackup: 'Request backup',
    AskedFor: 'Requested',
    BackupRequired: 'No backup exists',
    BackupsRestore: 'Backups restorable',
    ForgetMachineSet: 'Delete pool',
    GiveUpDrain: 'Abandon drain',
    HeldBack: 'Blocked',
    LookAtAffiliates: 'List discovery affiliates',
    MarkStrays: 'Mark orphaned etcd members',
    NeverSeen: 'No heartbeat yet',
    NoAnswer: 'Machine unreachable',
    CertificateNotValid: 'Certificate expired or clock wrong',
    NotHeld: 'Upgrades are not paused',
    NotSeenYet: 'Not probed yet',
    PinBootstrap: 'Select bootstrap machine',
    RecordLeft: 'Record etcd member removal',
    Remediate: 'Replace',
    Remediating: 'Replacing',
    RemediationDropped: 'Replacement not needed',
    RemediationFailed: 'Replacement failed',
    RemediationInProgress: 'Replacement in progress',
    RemediationReplaced: 'Machine replaced',
    EndRemediation: 'Finish replacement',
    available: 'Available',
    'at-risk': 'At risk',
    unavailable: 'Unavailable',
    restoring: 'Restoring',
    unknown: 'Unknown',
    foreign: 'Configured elsewhere',
    'Secrets made': 'Generating secrets',
    'Machines provisioned': 'Creating machines',
    'Machines configured': 'Configuring machines',
    'etcd bootstrapped': 'Starting etcd',
    'etcd members joined': 'Waiting for the etcd members',
    'Kubernetes API answers': 'Waiting for the Kubernetes API',
    'Control plane ready': 'Waiting for the control plane',
    'Control plane of its size': 'Scaling control plane',
    'Talos at its version': 'Upgrading Talos',
    'Kubernetes at its version': 'Upgrading Kubernetes',
    'Workers ready': 'Waiting for the workers',
    'Config up to date': 'Applying config',
    'Manifests applied': 'Applying manifests',
    'Workers removed': 'Removing workers',
    'Certificate authorities replaced': 'Rotating CAs',
    'Safety backup taken': 'Taking a safety backup',
    'Backup checked': 'Checking the backup to restore',
    'Final backup taken': 'Taking a final backup',
    'Replacement finished': 'Replacing the machine',
    'Machine repaired': 'Repairing the machine',
    'etcd defragmented': 'Defragmenting etcd',
    'Workers reset': 'Wiping workers',
    'Control plane reset': 'Wiping control plane',
    'Machines destroyed': 'Destroying machines',
    'Records removed': 'Removing records',
  }),
);

/** Converts `EtcdHealthy` to `Etcd healthy`, preserving acronyms. */
const sentenceCase = (word: string): string =>
  word
    .replaceAll(/([a-z0-9])([A-Z])/g, '$1 $2')
    .replaceAll(/([A-Z])([A-Z][a-z])/g, '$1 $2')
    .split(' ')
    .map((part, index) => (index === 0 || /^[A-Z]{2}/.test(part) ? part : part.toLowerCase()))
    .join(' ');

/** A name of several words is a label already. */
export const displayLabel = (name: string): string =>
  LABELS.get(name) ??
  (name.includes(' ') ? name : sentenceCase(name.replace(/(?<=[a-z])Asked$/, 'Requested')));

/** Turns the API's field `displayName` into `Display name`.  */
export const labelOfField = (field: string): string =>
  sentenceCase(field)
    .replace(/^./, (letter) => letter.toUpperCase())
    .replaceAll(
      /\b(id|url|cpu|ca|ttl)(s?)\b/gi,
      (_, word: string, plural: string) => word.toUpperCase() + plural,
    );

/** The steps that mean something else in one kind of operation. */
const LABELS_BY_KIND: ReadonlyMap<string, string> = new Map([
  ['create/Control plane of its size', "Checking the control plane's size"],
  ['restore/etcd bootstrapped', 'Recovering etcd from the backup'],
]);

export const stepLabel = (operationKind: string, name: string): string =>
  LABELS_BY_KIND.get(`${operationKind}/${name}`) ?? displayLabel(name);

/** Users know a set of workers as a pool. */
export const describeSet = (name: string): string =>
  name === 'control-planes' ? 'the control plane' : `pool ${name}`;

export const titleOfSet = (name: string): string => (name === 'control-planes' ? 'Control plane' : name);

/** The versions that run, and the target unless all have reached it: `1.34.3 → 1.35.12`. */
export function describeRunning(running: readonly string[], target: string): string {
  const others = running.length === 0 ? ['unknown'] : running.filter((version) => version !== target);
  return others.length === 0 ? target : `${others.join(', ')} → ${target}`;
}

const WRITERS = {
  file: 'a file',
  terraform: 'Terraform',
  console: 'the console',
  command: 'a command',
} as const;

interface NamedWriter {
  readonly kind: keyof typeof WRITERS;
  readonly fileName?: string | undefined;
}

/** A template's writer, such as `the file shop.yaml` or `the console`. */
export const describeWriter = ({ kind, fileName }: NamedWriter): string =>
  fileName === undefined ? WRITERS[kind] : `the file ${fileName}`;

/** Tells someone who edits the stored template what will undo the edit, and how to keep it. */
export function describeUndo(source: NamedWriter): { reason: string; remedy: string } {
  return source.kind === 'terraform'
    ? {
        reason: 'Terraform manages this template, and its next apply undoes this change.',
        remedy: 'Make the same change in the Terraform configuration.',
      }
    : {
        reason: `This template is synced from ${describeWriter(source)}, and the next sync undoes this change.`,
        remedy: 'Make the same change in the file.',
      };
}

const SCHEMATIC_DIGITS = 8;

/** Names a machine's image by its Talos version and the start of its schematic's ID, as far as they are known. */
export function describeImage(image: {
  readonly talosVersion: string | null;
  readonly schematicId: string | null;
}): string {
  const { talosVersion, schematicId } = image;
  if (talosVersion === null) {
    return 'unknown';
  }
  const schematic = schematicId ? `, schematic ${schematicId.slice(0, SCHEMATIC_DIGITS)}` : '';
  return `Talos ${talosVersion}${schematic}`;
}

/** Stands for the top of a field policy that reserves whatever it does not list. */
export const ANY_OTHER_FIELD = '*';

export const describeField = (field: string): string =>
  field === ANY_OTHER_FIELD ? 'any other field' : field;

/** What an upgrade does to a machine. */
export const UPGRADE_ACTION_LABELS = {
  replace: 'is replaced',
  reboot: 'reboots',
  'restart-components': 'restarts its Kubernetes components',
  skip: 'is skipped while locked',
  none: 'is not changed',
} as const;

/** A reason and its remedy as running text. Not every reason ends with a full stop. */
export const formatViolation = ({
  reason,
  remedy,
}: {
  readonly reason: string;
  readonly remedy: string;
}): string => `${reason}${/(^|[.!?])$/.test(reason) ? '' : '.'} ${remedy}`.trim();

/** The server's checks and the console's hints share these. */
export const NAME_RULE = 'lower-case letters, digits and hyphens, and begin and end with a letter or digit';
export const CONTROL_PLANE_COUNTS = 'Use 1, 3 or 5.';

/** One word for what keeps a cluster from going on, in the lists of the CLI and the console. */
export function attentionLabel({ cause, halted }: { cause: string | null; halted: boolean }): string {
  if (halted) {
    return 'Halted';
  }
  return cause === 'Aborted' ? 'Aborted' : 'Blocked';
}

const PROBLEMS = [
  ['unavailable', 'unavailable'],
  ['unknown', 'unknown'],
  ['atRisk', 'at risk'],
  ['restoring', 'restoring'],
] as const;

/** A tenant's clusters that are not known to be well, worst first: `1 unavailable, 2 at risk`. Empty if there are none. */
export const describeProblems = (counts: Readonly<Record<(typeof PROBLEMS)[number][0], number>>): string =>
  PROBLEMS.flatMap(([key, words]) => (counts[key] > 0 ? `${counts[key]} ${words}` : [])).join(', ');
