/** Translates the patches that have Talos 1.14's documents, and reports what cannot be translated. */
import type { ClusterSpec, PatchSpec } from '../clusters/cluster-spec';
import { printConfigDocuments, type ConfigMap } from '../machine-config/config-document';
import { readPatch } from '../machine-config/merge/apply-patch';
import {
  mayNeedTranslation,
  translateDocuments,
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
  const all = patches.filter(({ content }) => content.includes('$patch')).flatMap(documentsOf);
  return mapPatches(spec, (patch, path) => {
    const translation = mayNeedTranslation(patch.content)
      ? translateDocuments(documentsOf(patch), all)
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

/** A patch that cannot be read has been reported already. */
function documentsOf({ content }: PatchSpec): readonly ConfigMap[] {
  try {
    return readPatch(content).documents ?? [];
  } catch (error) {
    if (error instanceof DomainError) {
      return [];
    }
    throw error;
  }
}

const describe = ({ isDeletion, instead }: Untranslatable): Omit<Fault, 'path'> => ({
  code: UNTRANSLATABLE,
  reason: `Quorate writes Talos's v1alpha1 fields, which have no equivalent of this ${isDeletion ? 'deletion' : 'setting'}.`,
  remedy: `Remove it, and use ${instead} instead.`,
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
    if (written.includes('$patch')) {
      const reason =
        "An earlier release stored this patch, so its deletions in Talos 1.14's documents have no effect.";
      const remedy = 'To apply them, change the patch in any way, and review the diff.';
      warnings.push({ path, code: 'PATCH_WITHOUT_EFFECT', reason, remedy });
    }
    return { ...rest, content: written };
  });
  return { spec: kept, warnings };
}
