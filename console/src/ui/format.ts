const OPERATIONS: Readonly<Record<string, string>> = {
  create: 'Creation',
  update: 'Update',
  upgrade: 'Talos upgrade',
  'upgrade-kubernetes': 'Kubernetes upgrade',
  'rotate-ca': 'CA rotation',
  remediate: 'Machine replacement',
  restore: 'Restore',
  delete: 'Deletion',
};
/** Falls back to the API value for unknown kinds. */
export const nameOfOperation = (kind: string): string => OPERATIONS[kind] ?? kind;

/** Converts `EtcdHealthy` to `Etcd healthy`, preserving acronyms. */
const sentenceCase = (word: string): string =>
  word
    .replaceAll(/([a-z0-9])([A-Z])/g, '$1 $2')
    .replaceAll(/([A-Z])([A-Z][a-z])/g, '$1 $2')
    .split(' ')
    .map((part, index) => (index === 0 || /^[A-Z]{2}/.test(part) ? part : part.toLowerCase()))
    .join(' ');

const LABELS: Readonly<Record<string, string>> = {
  AskForBackup: 'Request backup',
  AskedFor: 'Requested',
  BackupsRestore: 'Backups restorable',
  ForgetMachineSet: 'Delete machine set',
  GiveUpDrain: 'Abandon drain',
  HeldBack: 'Blocked',
  LookAtAffiliates: 'List discovery affiliates',
  MarkStrays: 'Mark orphaned etcd members',
  NoAnswer: 'No response',
  NotSeenYet: 'Not probed yet',
  PinBootstrap: 'Select bootstrap machine',
  RecordLeft: 'Record etcd member removal',
};

/** The display label for a step, condition, reason or state name from the API. */
export const displayLabel = (name: string): string => LABELS[name] ?? sentenceCase(name);

const STAGES: Readonly<Record<string, string>> = {
  'Secrets made': 'Secrets generated',
  'Kubernetes API answers': 'Kubernetes API available',
  'Control plane of its size': 'Control plane scaled',
  'Talos at its version': 'Talos up to date',
  'Kubernetes at its version': 'Kubernetes up to date',
  'Certificate authorities replaced': 'CAs rotated',
};

/** The display label for an operation stage. Stage names are part of the API and cannot change. */
export const stageLabel = (name: string): string => STAGES[name] ?? name;

/** Groups digits the same way in every locale: `12 000`. */
export const grouped = (count: number): string => String(count).replaceAll(/\B(?=(\d{3})+$)/g, '\u00a0');

/** Formats a count, such as `1 machine` or `2 machines`. */
export const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

const BYTES = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
export function bytes(count: number): string {
  const step = Math.min(BYTES.length - 1, Math.floor(Math.log2(Math.max(1, count)) / 10));
  return `${(count / 1024 ** step).toLocaleString(undefined, { maximumFractionDigits: 1 })}\u00a0${BYTES[step]}`;
}
