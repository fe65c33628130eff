const OPERATIONS: Readonly<Record<string, string>> = {
  create: 'Creation',
  update: 'Update',
  upgrade: 'Talos upgrade or retry',
  'upgrade-kubernetes': 'Kubernetes upgrade',
  'rotate-ca': 'CA rotation',
  remediate: 'Machine replacement',
  repair: 'Machine repair',
  defragment: 'etcd defragmentation',
  restore: 'Restore',
  delete: 'Deletion',
};
/** Falls back to the API value for unknown kinds. */
export const nameOfKind = (kind: string): string => OPERATIONS[kind] ?? kind;

export interface NamedOperation {
  readonly kind: string;
  readonly steps: readonly { readonly name: string }[];
}

/** The retry of a config rollout or a resize has the kind `upgrade` too, so the steps decide its name. */
export function nameOfOperation({ kind, steps }: NamedOperation): string {
  if (kind !== 'upgrade') {
    return nameOfKind(kind);
  }
  const names = steps.map(({ name }) => name);
  if (names.includes('Talos at its version')) {
    return 'Talos upgrade';
  }
  return names.includes('Config up to date') ? 'Config rollout' : 'Rollout';
}

export {
  describeField,
  describeImage,
  describeRunning,
  displayLabel,
  labelOfField,
  titleOfSet,
} from '../../../src/domain/shared/display-labels';

/** Groups digits the same way in every locale: `12 000`. */
export const grouped = (count: number): string => String(count).replaceAll(/\B(?=(\d{3})+$)/g, '\u00a0');

/** Formats a count, such as `1 machine` or `2 machines`. */
export const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

const BYTES = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
export function bytes(count: number): string {
  const step = Math.min(BYTES.length - 1, Math.floor(Math.log2(Math.max(1, count)) / 10));
  return `${(count / 1024 ** step).toLocaleString(undefined, { maximumFractionDigits: 1, useGrouping: false })}\u00a0${BYTES[step]}`;
}

/** Formats a machine's resources, such as `2 CPU, 4 GiB, 20 GiB disk`. */
export const shapeText = ({
  cpus,
  memoryBytes,
  diskBytes,
  dataDiskBytes,
}: Readonly<Record<'cpus' | 'memoryBytes' | 'diskBytes', number> & { dataDiskBytes?: number }>): string => {
  const dataDisk = dataDiskBytes === undefined ? '' : `, ${bytes(dataDiskBytes)} data disk`;
  return `${cpus} CPU, ${bytes(memoryBytes)}, ${bytes(diskBytes)} disk${dataDisk}`;
};

export const capitalized = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

export const sentence = (text: string): string => `${capitalized(text)}.`;
