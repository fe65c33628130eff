/**
 * What a change of the spec does to the configs of the machines, group by group: the difference, with every secret
 * redacted, and what it costs. The platform's own patches are left out: a tenant's change never touches them.
 */
import { createTwoFilesPatch } from 'diff';
import type { ClusterSpec, MachineSetSpec, MachineSpec } from '../cluster/cluster-spec';
import { listMachineSets } from '../cluster/list-machine-sets';
import { listTenantPatches } from '../cluster/list-tenant-patches';
import { parseConfigDocuments } from '../machine-config/config-document';
import { fieldsThatReboot } from '../machine-config/reboot-fields';
import type { MachineConfigInput, WeightedPatch } from '../machine-config/machine-config-input';
import { PLACEHOLDER_SECRETS } from '../machine-config/render/placeholder-secrets';
import { redactConfig } from '../machine-config/secrets/redact-config';
import { renderMachineConfig } from '../machine-config/render/render-machine-config';

export type ConfigEffect = 'install' | 'none' | 'live' | 'reboot' | 'remove';

/** Machines whose configs differ by names and addresses only. */
export interface ConfigGroup {
  readonly machineSet: string;
  /** A machine with settings of its own; absent for the rest of its set. */
  readonly machine?: string;
  readonly role: 'control-plane' | 'worker';
  /** How many machines the group will have. */
  readonly machines: number;
  readonly effect: ConfigEffect;
  /** Fields by which the machines have to reboot, such as `machine.files`. */
  readonly reboot: readonly string[];
  /** Unified, empty without a difference. */
  readonly diff: string;
}

export interface ConfigChange {
  /** Undefined when the cluster is new. */
  readonly before: ClusterSpec | undefined;
  readonly after: ClusterSpec;
  /** Without v: what the cluster was or will be created with. */
  readonly contractVersion: string;
}

interface Group {
  readonly set: MachineSetSpec;
  readonly machine?: MachineSpec;
  readonly machines: number;
}

export function previewConfigs({ before, after, contractVersion }: ConfigChange): ConfigGroup[] {
  const was = new Map(groupsOf(before).map((group) => [keyOf(group), group]));
  const is = new Map(groupsOf(after).map((group) => [keyOf(group), group]));
  const keys = [...new Set([...is.keys(), ...was.keys()])];
  const olds = before && new ConfigRenderer(before, contractVersion);
  const news = new ConfigRenderer(after, contractVersion);
  const comparer = new ConfigComparer();
  return keys.flatMap((key) => {
    const [left, right] = [was.get(key), is.get(key)];
    const group = right ?? left;
    if (group === undefined) {
      return [];
    }
    // A machine that had no settings of its own had those of its set.
    const former = left ?? sameSet(was, group);
    const texts = {
      before: former && olds?.render(former),
      after: right && news.render(right),
    };
    return [comparer.compare(group, texts)];
  });
}

const keyOf = ({ set, machine }: Group): string => `${set.name} ${machine?.machineId ?? ''}`;

const sameSet = (groups: ReadonlyMap<string, Group>, { set, machine }: Group): Group | undefined =>
  machine === undefined ? undefined : groups.get(`${set.name} `);

function groupsOf(spec: ClusterSpec | undefined): Group[] {
  if (spec === undefined) {
    return [];
  }
  const replicas = new Map(listMachineSets(spec).map(({ name, replicas: count }) => [name, count]));
  const owns = new Map(spec.machines.filter(hasOwnConfig).map((machine) => [machine.machineId, machine]));
  return [spec.controlPlane, ...spec.workers].flatMap((set) => {
    const ids = set.source.kind === 'machines' ? set.source.machineIds : [];
    const own = ids.flatMap((id) => owns.get(id) ?? []);
    const rest = (replicas.get(set.name) ?? 0) - own.length;
    return [{ set, machines: rest }, ...own.map((machine): Group => ({ set, machine, machines: 1 }))];
  });
}

const hasOwnConfig = ({ patches, installDisk }: MachineSpec): boolean =>
  patches.length > 0 || installDisk !== undefined;

/** With placeholders for everything that tells one machine from another: thousands of sets may share a few configs. */
class ConfigRenderer {
  private readonly patches = new Map<string, WeightedPatch[]>();
  private readonly rendered = new Map<string, string>();

  constructor(
    private readonly spec: ClusterSpec,
    private readonly contractVersion: string,
  ) {
    for (const { setName, machineId, name, weight, content } of listTenantPatches(spec)) {
      const scope = scopeOf(setName, machineId);
      const known = this.patches.get(scope) ?? [];
      this.patches.set(scope, [...known, { name, weight, content, origin: 'tenant' }]);
    }
  }

  render({ set, machine }: Group): string {
    const scopes = [
      scopeOf(),
      scopeOf(set.name),
      ...(machine ? [scopeOf(undefined, machine.machineId)] : []),
    ];
    const patches = scopes.flatMap((scope) => this.patches.get(scope) ?? []);
    const parts = { role: set.role, installDisk: machine?.installDisk ?? '/dev/vda', patches };
    const key = JSON.stringify(parts);
    const text = this.rendered.get(key) ?? this.renderParts(parts);
    this.rendered.set(key, text);
    return text;
  }

  private renderParts(parts: Pick<MachineConfigInput, 'role' | 'installDisk' | 'patches'>): string {
    return renderMachineConfig({
      ...parts,
      clusterName: this.spec.name,
      hostname: 'hostname',
      endpoint: 'https://endpoint:443',
      talosVersion: this.spec.talosVersion,
      contractVersion: this.contractVersion,
      kubernetesVersion: this.spec.kubernetesVersion,
      schematicId: 'schematic',
      certSANs: [],
      skipNodeRegistration: false,
      secrets: PLACEHOLDER_SECRETS,
    });
  }
}

const scopeOf = (setName?: string, machineId?: string): string => JSON.stringify([setName, machineId]);

interface Texts {
  readonly before: string | undefined;
  /** Undefined: the group goes. */
  readonly after: string | undefined;
}

type Difference = Pick<ConfigGroup, 'effect' | 'reboot' | 'diff'>;

class ConfigComparer {
  /** By the text before, then by the one after. */
  private readonly found = new Map<string, Map<string, Difference>>();

  compare({ set, machine, machines }: Group, { before, after }: Texts): ConfigGroup {
    return {
      machineSet: set.name,
      ...(machine && { machine: machine.machineId }),
      role: set.role,
      machines: after === undefined ? 0 : machines,
      ...this.difference(before, after),
    };
  }

  private difference(before: string | undefined, after: string | undefined): Difference {
    if (after === undefined) {
      return { effect: 'remove', reboot: [], diff: '' };
    }
    if (before === undefined) {
      return { effect: 'install', reboot: [], diff: '' };
    }
    const ofBefore = this.found.get(before) ?? new Map<string, Difference>();
    const known = ofBefore.get(after) ?? differenceOf(before, after);
    this.found.set(before, ofBefore.set(after, known));
    return known;
  }
}

function differenceOf(before: string, after: string): Difference {
  if (before === after) {
    return { effect: 'none', reboot: [], diff: '' };
  }
  const reboot = fieldsThatReboot(parseConfigDocuments(before), parseConfigDocuments(after));
  return { effect: reboot.length > 0 ? 'reboot' : 'live', reboot, diff: unified(before, after) };
}

function unified(before: string, after: string): string {
  const [left, right] = [redactConfig(before), redactConfig(after)];
  // Only a secret changed: that it did is said, and nothing more.
  return left === right
    ? '(a redacted value changed)\n'
    : createTwoFilesPatch('before', 'after', left, right, undefined, undefined, { context: 3 });
}
