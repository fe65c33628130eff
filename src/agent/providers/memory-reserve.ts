/** The memory that a host keeps for itself: its system, QEMU's overhead, and storage services such as Ceph or ZFS. */
import type { Reader } from '../sdk/agent-settings';

const ENTRY = /^(?:([a-zA-Z0-9][-\w.]*)=)?(\d{1,5}(?:\.\d+)?)(%|GiB)$/;

export interface ReserveEntry {
  /** Undefined for all hosts that have no entry of their own. */
  readonly host?: string;
  readonly amount: number;
  readonly unit: '%' | 'GiB';
}

export type MemoryReserve = readonly ReserveEntry[];

const DEFAULT: ReserveEntry = { amount: 10, unit: '%' };

/** Returns undefined unless each entry is valid, and the only one for its host. */
function parse(text: string): MemoryReserve | undefined {
  const parts = text.split(/[\s,]+/).filter(Boolean);
  const entries = parts.flatMap((part): ReserveEntry[] => {
    const [, host, amount, unit] = ENTRY.exec(part) ?? [];
    const isValid = unit === 'GiB' || (unit === '%' && Number(amount) <= 100);
    return isValid ? [{ ...(host !== undefined && { host }), amount: Number(amount), unit }] : [];
  });
  return new Set(entries.map(({ host }) => host)).size === parts.length ? entries : undefined;
}

/** Reads a list such as `10%,pve2=24GiB`. A provider with only one host takes no names. */
export function readMemoryReserve(
  env: Reader,
  key: string,
  { hasHosts }: { hasHosts: boolean },
): MemoryReserve {
  const isValid = (value: string): boolean =>
    parse(value)?.every(({ host }) => hasHosts || host === undefined) === true;
  const perHost = hasHosts ? ', and HOST=AMOUNT for single hosts, with commas' : '';
  return parse(env.optional(key, '', isValid, `an amount such as 10% or 16GiB${perHost}`)) ?? [];
}

export const printMemoryReserve = (reserve: MemoryReserve): string =>
  reserve
    .map(({ host, amount, unit }) => `${host === undefined ? '' : `${host}=`}${amount}${unit}`)
    .join(',');

/** The bytes that a host may promise to guests. */
export function memoryForGuests(totalBytes: number, reserve: MemoryReserve, name?: string): number {
  const { amount, unit } =
    reserve.find(({ host }) => host === name) ?? reserve.find(({ host }) => host === undefined) ?? DEFAULT;
  return Math.max(0, unit === '%' ? totalBytes * (1 - amount / 100) : totalBytes - amount * 2 ** 30);
}
