/**
 * Finds `kernelArgs` that a machine would lose. Under GRUB the Talos installer uses the image's command line only with
 * `machine.install.grubUseUKICmdline`, which clusters created before 1.12 lack. Otherwise it uses
 * `machine.install.extraKernelArgs`, which the upgrade API of 1.13 and later ignores. A template does not name the
 * bootloader, so GRUB is assumed.
 */
import type { ClusterSpec, MachineSetSpec, MachineSpec } from '../clusters/cluster-spec';
import { setPath } from '../clusters/set-path';
import { applyPatch } from '../machine-config/merge/apply-patch';
import { isV1Alpha1, valueAt, type ConfigMap } from '../machine-config/config-document';
import { placeholderDocuments } from '../clusters/placeholder-documents';
import { isKnownContract } from '../versions/talos-contract';
import { DomainError, type Violation, type CheckVerdict } from '../shared/errors';
import { combineSchematic } from './schematic';
import { talosHas } from '../versions/talos-capabilities';

interface Target {
  /** The template path that sets the kernel arguments. */
  readonly path: string;
  readonly args: readonly string[];
  /** Whether the machine's config passes these arguments to GRUB. */
  readonly delivers: (args: readonly string[]) => boolean;
}

/** Refuses new or changed arguments. Those of the stored template, `before`, only get a warning. */
export function checkKernelArgs(
  after: ClusterSpec,
  contractVersion: string,
  before?: ClusterSpec,
): CheckVerdict {
  if (![contractVersion, after.talosVersion].every(isKnownContract)) {
    return { violations: [], warnings: [] };
  }
  const stored = before && targetsOf(before, contractVersion);
  const storedArgs = new Map([...(stored?.values() ?? [])].map(({ path, args }) => [path, args]));
  const refused = new Set<string>();
  const warned = new Set<string>();
  for (const [key, { path, args, delivers }] of targetsOf(after, contractVersion)) {
    if (args.length === 0) {
      continue;
    }
    const old = stored?.get(key);
    const unchanged = (old?.args ?? storedArgs.get(path))?.join(' ') === args.join(' ');
    // The old config must pass the arguments too: a machine installs the new image before it gets the new config.
    if (!delivers(args) || (!unchanged && old?.delivers(args) === false)) {
      (unchanged ? warned : refused).add(path);
    }
  }
  const describe = (path: string): Violation => violation(path, after.talosVersion, before !== undefined);
  return { violations: [...refused].map(describe), warnings: [...warned].map(describe) };
}

function violation(path: string, talosVersion: string, exists: boolean): Violation {
  const patch = talosHas('grubUsesImageKernelArgs', talosVersion)
    ? 'Set machine.install.grubUseUKICmdline to true in a patch.'
    : 'List the same arguments under machine.install.extraKernelArgs in a patch.';
  const order = ' Sync the patch and wait for it to be applied before you change kernelArgs.';
  const reason = 'Machines that boot with GRUB ignore kernelArgs with their current install settings.';
  return { path, code: 'KERNEL_ARGS_IGNORED', reason, remedy: exists ? patch + order : patch };
}

/** Keyed by machine ID, or by set for sets that list no machines. */
function targetsOf(spec: ClusterSpec, contractVersion: string): Map<string, Target> {
  const documents = new Map(spec.machines.map((machine) => [machine.machineId, machine]));
  const configs = new Map<string, ConfigMap | undefined>();
  const target = (set: MachineSetSpec, machine?: MachineSpec): Target => {
    const inherited = set.kernelArgs ? setPath(set) : 'Cluster';
    return {
      path: `${machine?.kernelArgs ? `Machine[${machine.machineId}]` : inherited}.kernelArgs`,
      args: combineSchematic(spec, set, machine)?.kernelArgs ?? [],
      delivers: (args) => {
        const own = [...set.patches, ...(machine?.patches ?? [])].map(({ content }) => content);
        const key = own.length === 0 ? set.role : `${set.name} ${machine?.machineId ?? ''}`;
        if (!configs.has(key)) {
          configs.set(key, render(spec, set.role, own, contractVersion));
        }
        const config = configs.get(key);
        return config === undefined || reachesGrub(config, args, spec.talosVersion);
      },
    };
  };
  return new Map(
    [spec.controlPlane, ...spec.workers].flatMap((set): [string, Target][] =>
      set.source.kind === 'machines'
        ? set.source.machineIds.map((id) => [id, target(set, documents.get(id))])
        : [[setPath(set), target(set)]],
    ),
  );
}

function reachesGrub(config: ConfigMap, args: readonly string[], talosVersion: string): boolean {
  const extra = valueAt(config, 'machine.install.extraKernelArgs');
  return (
    valueAt(config, 'machine.install.grubUseUKICmdline') === true ||
    (!talosHas('upgradeIgnoresExtraKernelArgs', talosVersion) &&
      Array.isArray(extra) &&
      args.every((arg) => extra.includes(arg)))
  );
}

/** Renders the config; undefined if a patch does not apply, which `checkResults` reports. */
function render(
  spec: ClusterSpec,
  role: MachineSetSpec['role'],
  ownPatches: readonly string[],
  contractVersion: string,
): ConfigMap | undefined {
  try {
    return [...spec.patches.map(({ content }) => content), ...ownPatches]
      .reduce(
        (documents, patch) => applyPatch(documents, patch),
        placeholderDocuments(spec, role, contractVersion),
      )
      .find(isV1Alpha1);
  } catch (error) {
    if (error instanceof DomainError) {
      return undefined;
    }
    throw error;
  }
}
