/** Translates the patches that have Talos 1.14's documents, and reports what cannot be translated. */
import { isManaged, type ClusterSpec, type MachineSetSpec, type PatchSpec } from '../clusters/cluster-spec';
import { printConfigDocuments, type ConfigMap } from '../machine-config/config-document';
import { readPatch } from '../machine-config/merge/apply-patch';
import {
  mayNeedTranslation,
  translateDocuments,
  type PatchSurroundings,
  type Untranslatable,
} from '../machine-config/translate/translate-documents';
import { DomainError, type Violation } from '../shared/errors';
import type { Fault, Report } from '../yaml/report';
import { listPatches, mapPatches } from './spec-patches';

/** Reported as a warning, because a stored patch stays valid. `refuseSlips` makes it an error for any other. */
export const UNTRANSLATABLE = 'PATCH_NO_EQUIVALENT';

export function translatePatches(spec: ClusterSpec, report: Report): ClusterSpec {
  const patches = listPatches(spec).map(({ patch }) => patch);
  if (!patches.some(({ content }) => mayNeedTranslation(content))) {
    return spec;
  }
  const all = patches.flatMap(documentsOf);
  const surroundings = listSurroundings(spec);
  return mapPatches(spec, (patch, path) => {
    const around = surroundings.get(patch);
    const translation =
      around !== undefined && mayNeedTranslation(patch.content)
        ? translateDocuments(documentsOf(patch), { ...around(), all })
        : undefined;
    if (translation === undefined) {
      return patch;
    }
    for (const part of translation.untranslatable) {
      const below = `${path}: ${part.path}`;
      report.warn(report.locate(below) ?? report.locate(path), { path: below, ...describe(part) });
    }
    return { ...patch, content: printConfigDocuments(translation.documents), written: patch.content };
  });
}

/** Tells for each patch which machines it reaches, and what they get before it. */
function listSurroundings(spec: ClusterSpec): Map<PatchSpec, () => Omit<PatchSurroundings, 'all'>> {
  const found: ReturnType<typeof listSurroundings> = new Map();
  const add = (
    own: readonly PatchSpec[],
    before: readonly (readonly PatchSpec[])[],
    roles: readonly MachineSetSpec['role'][],
  ): void =>
    own.forEach((patch, index) => {
      const reachesControlPlane = roles.includes('control-plane') && patch.workersOnly !== true;
      found.set(patch, () => ({
        earlier: [...before.flat(), ...own.slice(0, index)]
          .filter(({ workersOnly }) => workersOnly !== true || !reachesControlPlane)
          .flatMap(documentsOf),
        reachesWorkers: roles.includes('worker'),
        isHosted: isManaged(spec) && reachesControlPlane,
      }));
    });
  const sets = [spec.controlPlane, ...spec.workers];
  add(spec.patches, [], [...new Set(sets.map(({ role }) => role))]);
  sets.forEach(({ patches, role }) => add(patches, [spec.patches], [role]));
  for (const { machineId, patches } of spec.machines.filter((one) => one.patches.length > 0)) {
    const set = sets.find(
      ({ source }) => source.kind === 'machines' && source.machineIds.includes(machineId),
    );
    add(patches, [spec.patches, set?.patches ?? []], [set?.role ?? 'worker']);
  }
  return found;
}

/** Empty for a patch that cannot be read, which its check reports. */
export function documentsOf({ content }: Pick<PatchSpec, 'content'>): readonly ConfigMap[] {
  try {
    return readPatch(content).documents ?? [];
  } catch (error) {
    if (error instanceof DomainError) {
      return [];
    }
    throw error;
  }
}

const describe = ({ isDeletion, remedy }: Untranslatable): Omit<Fault, 'path'> => ({
  code: UNTRANSLATABLE,
  reason: `Quorate writes Talos's v1alpha1 fields, which have no equivalent of this ${isDeletion ? 'deletion' : 'setting'}.`,
  remedy,
});

export const hasTranslatedPatch = (spec: ClusterSpec): boolean =>
  listPatches(spec).some(({ patch }) => patch.written !== undefined);

/**
 * Up to 0.4.0, patches were stored without translation, and their deletions in Talos 1.14's documents had no effect. Such
 * a patch stays as it is until it is edited, or a sync could suddenly remove a running cluster's CNI.
 */
export function keepStoredPatches(
  spec: ClusterSpec,
  stored: ClusterSpec | undefined,
): { readonly spec: ClusterSpec; readonly warnings: readonly Violation[] } {
  const untranslated = (stored === undefined ? [] : listPatches(stored)).flatMap(({ patch }) =>
    patch.written === undefined ? [patch.content] : [],
  );
  const warnings: Violation[] = [];
  const kept = mapPatches(spec, (patch, path) => {
    const { written, ...rest } = patch;
    if (written === undefined || !untranslated.includes(written)) {
      return patch;
    }
    if (/\$patch|KubeAuthenticationConfig/.test(written)) {
      const what = written.includes('$patch') ? "deletions in Talos 1.14's documents" : 'sign-in settings';
      const reason = `An earlier release stored this patch, so its ${what} have no effect.`;
      const remedy = 'To apply them, change the patch in any way, and review the diff.';
      warnings.push({ path, code: 'PATCH_WITHOUT_EFFECT', reason, remedy });
    }
    return { ...rest, content: written };
  });
  return { spec: kept, warnings };
}
