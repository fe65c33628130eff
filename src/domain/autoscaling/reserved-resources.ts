/** What a worker's kubelet withholds from pods. Source: Talos's kubelet controller and the kubelet's defaults. */
import type { ConfigMap } from '../machine-config/config-document';
import { mapIn, textIn } from '../machine-config/validate/field-rule';
import type { MachineShape } from '../sizes/size-tiers';

type Amounts = Readonly<Record<string, string>>;

const UNITS: Readonly<Record<string, number>> = {
  m: 1e-3,
  k: 1e3,
  M: 1e6,
  G: 1e9,
  T: 1e12,
  Ki: 2 ** 10,
  Mi: 2 ** 20,
  Gi: 2 ** 30,
  Ti: 2 ** 40,
};

/** Reads a Kubernetes quantity, or a percentage of `whole`. */
function amountOf(text: string | undefined, whole: number): number {
  const [, number = '0', unit = ''] = /^(\d*\.?\d+(?:e\d+)?)(\D*)$/.exec(text ?? '') ?? [];
  return Number(number) * (unit === '%' ? whole / 100 : (UNITS[unit] ?? 1));
}

export function reservedBy(
  config: ConfigMap,
  flags: ConfigMap,
  { cpus, memoryBytes, diskBytes }: MachineShape,
): MachineShape {
  /** A flag, such as `cpu=1,memory=2Gi` or `memory.available<1Gi`, replaces the whole setting. */
  const read = (field: string, flag: string): Amounts | undefined => {
    const entries =
      flags[flag] === undefined
        ? Object.entries(mapIn(config[field])).map(([key, value]) => [key, textIn(value)])
        : textIn(flags[flag])
            .split(',')
            .map((pair) => pair.trim().split(/[=<]/));
    return entries.length === 0 ? undefined : (Object.fromEntries(entries) as Amounts);
  };
  const system = read('systemReserved', 'system-reserved') ?? { cpu: '50m', memory: '384Mi' };
  const kube = read('kubeReserved', 'kube-reserved') ?? {};
  const eviction = read('evictionHard', 'eviction-hard') ?? { 'memory.available': '100Mi' };
  const sum = (resource: string, whole: number): number =>
    amountOf(system[resource], whole) + amountOf(kube[resource], whole);
  return {
    cpus: sum('cpu', cpus),
    memoryBytes: sum('memory', memoryBytes) + amountOf(eviction['memory.available'], memoryBytes),
    diskBytes: sum('ephemeral-storage', diskBytes),
  };
}
