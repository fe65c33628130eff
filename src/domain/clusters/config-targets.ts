/** The distinct configs of a template, with placeholders for what is specific to a machine. Shared patches are applied once. */
import type { ClusterSpec, MachineSetSpec, MachineSpec, PatchSpec } from './cluster-spec';
import { listMachineSets, mostReplicas } from './list-machine-sets';
import { setPath } from './set-path';
import { identityOf, sameDocument, type ConfigMap } from '../machine-config/config-document';
import { readPatch } from '../machine-config/merge/apply-patch';
import { PLACEHOLDER_HOSTNAME, placeholderDocuments } from './placeholder-documents';
import { installDiskPatch, settleDocuments } from '../machine-config/render/render-machine-config';
import { checkEmptyValues } from '../machine-config/validate/check-empty-values';
import { checkKeptExpressions } from '../machine-config/validate/check-kept-expressions';
import type { Finding } from '../machine-config/validate/finding';
import { DomainError } from '../shared/errors';

/** The config after one more patch. Unchanged values are shared with the layer below. */
export interface Layer {
  /** The patch's text; absent for the base config. */
  readonly content?: string;
  /** The patch's path, such as `Workers[gpu].patches[0]`. Undefined for the base config and platform patches. */
  readonly path: string | undefined;
  readonly documents: ConfigMap[];
  /** The length of all patches so far. */
  readonly characters: number;
  readonly error?: DomainError;
  /** Problems of the patch that the merged documents do not show. */
  readonly findings?: readonly Finding[];
  readonly below?: Layer;
}

export interface ConfigTarget {
  readonly path: string;
  readonly set: MachineSetSpec;
  /** The machine with its own settings; absent for the rest of its set. */
  readonly machine?: MachineSpec;
  readonly machines: number;
  readonly top: Layer;
}

function withPatch(below: Layer, content: string, path?: string): Layer {
  const layer = { path, below, content, characters: below.characters + content.length };
  try {
    const patch = readPatch(content);
    const documents = patch(below.documents);
    const findings = (patch.documents ?? []).flatMap((document) => {
      const isSame = (other: ConfigMap): boolean => sameDocument(identityOf(other), identityOf(document));
      return below.documents.some(isSame)
        ? [
            ...checkEmptyValues(document),
            ...(path === undefined ? [] : checkKeptExpressions(document, documents.find(isSame) ?? {})),
          ]
        : [];
    });
    const characters = layer.characters + (patch.aliasCharacters ?? 0);
    return { ...layer, characters, documents, findings };
  } catch (error) {
    if (!(error instanceof DomainError)) {
      throw error;
    }
    return { ...layer, documents: below.documents, error };
  }
}

export const withPatches = (below: Layer, patches: readonly { readonly content: string }[]): Layer =>
  patches.reduce((layer, { content }) => withPatch(layer, content), below);

/** Lists the layers, base config first. */
export function layersOf(top: Layer): Layer[] {
  const layers = [];
  for (let layer: Layer | undefined = top; layer !== undefined; layer = layer.below) {
    layers.push(layer);
  }
  return layers.reverse();
}

export const settled = ({ documents }: Layer, { talosVersion }: ClusterSpec): ConfigMap[] =>
  settleDocuments(documents, { talosVersion, hostname: PLACEHOLDER_HOSTNAME });

export function listConfigTargets(spec: ClusterSpec, contractVersion: string): ConfigTarget[] {
  const stack = (base: Layer, scope: string, patches: readonly PatchSpec[], role?: string): Layer =>
    patches.reduce(
      (layer, { content, workersOnly }, index) =>
        workersOnly && role !== 'worker' ? layer : withPatch(layer, content, `${scope}.patches[${index}]`),
      base,
    );
  const ofRole = (role: MachineSetSpec['role']): Layer =>
    stack(
      { path: undefined, characters: 0, documents: placeholderDocuments(spec, role, contractVersion) },
      'Cluster',
      spec.patches,
      role,
    );
  const shared = { 'control-plane': ofRole('control-plane'), worker: ofRole('worker') };
  const replicas = new Map(listMachineSets(spec).map((set) => [set.name, mostReplicas(set)]));
  const special = new Map(
    spec.machines
      .filter((m) => m.patches.length > 0 || m.installDisk !== undefined)
      .map((m) => [m.machineId, m]),
  );
  return [spec.controlPlane, ...spec.workers].flatMap((set) => {
    const top = stack(shared[set.role], setPath(set), set.patches);
    const own = (set.source.kind === 'machines' ? set.source.machineIds : []).flatMap(
      (id) => special.get(id) ?? [],
    );
    const ofMachines = own.map((machine): ConfigTarget => {
      const path = `Machine[${machine.machineId}]`;
      const patched = stack(top, path, machine.patches);
      const { installDisk } = machine;
      return {
        path,
        set,
        machine,
        machines: 1,
        top: installDisk === undefined ? patched : withPatch(patched, installDiskPatch(installDisk).content),
      };
    });
    return [
      { path: setPath(set), set, top, machines: (replicas.get(set.name) ?? 0) - own.length },
      ...ofMachines,
    ];
  });
}

/** Whether any machine gets this config. False if all listed machines of a set have their own settings. */
export const isUsed = ({ set: { source }, machines }: ConfigTarget): boolean =>
  machines > 0 || source.kind !== 'machines' || source.machineIds.length === 0;

/** Finds the config that the same machines have in another version of the template. */
export function counterpartsIn(
  others: readonly ConfigTarget[],
): (target: ConfigTarget) => ConfigTarget | undefined {
  const byPath = new Map(others.map((other) => [other.path, other]));
  const setOf = new Map(
    others
      .filter(({ machine }) => machine === undefined)
      .flatMap(({ set: { name, source } }) =>
        source.kind === 'machines' ? source.machineIds.map((id) => [id, name] as const) : [],
      ),
  );
  return ({ path, set, machine }) =>
    machine === undefined || setOf.get(machine.machineId) === set.name
      ? (byPath.get(path) ?? byPath.get(setPath(set)))
      : undefined;
}
