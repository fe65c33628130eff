/** The checks of a template that need no server. The template is treated as that of a new cluster. */
import { isManaged } from '../clusters/cluster-spec';
import { isKnownContract } from '../versions/talos-contract';
import { checkKernelArgs } from '../schematic/check-kernel-args';
import type { CheckVerdict, Violation } from '../shared/errors';
import { withInvisible } from '../yaml/find-invisible';
import type { Place } from '../yaml/yaml-tree';
import { checkContents } from './check-contents';
import { checkResults } from './check-results';
import { canRenderConfigs, independent } from './independent-errors';
import { nearestPlace } from './nearest-place';
import { parseTemplate, type TemplateInput } from './parse-template';
import { refuseSlips } from './refuse-slips';
import { withReleases } from './with-releases';

export interface OfflineVerdict extends CheckVerdict {
  /** Absent if the template cannot be parsed. */
  readonly cluster?: { readonly name: string; readonly managed: boolean };
  readonly skipped: readonly string[];
}

const NEEDS_SERVER = [
  'available Talos and Kubernetes versions, and version policies',
  'providers, sizes, machines, machine classes, extensions and backups',
  'quotas, and the features of the installation',
  'changes to an existing cluster',
];

export async function checkOffline(input: TemplateInput): Promise<OfflineVerdict> {
  const parsed = parseTemplate({ ...input, mayExist: true, sizes: 'unknown' });
  const read = parsed.spec ?? parsed.draft;
  const spec = read && withReleases(read);
  const locate = (path: string): Place | undefined => parsed.locate(path);
  if (spec === undefined) {
    return { violations: parsed.violations, warnings: parsed.warnings, skipped: NEEDS_SERVER };
  }
  const placed = (found: readonly Violation[]): Violation[] =>
    found.map((one) => ({ ...nearestPlace(locate, one.path), ...one }));
  const slips = refuseSlips(parsed.warnings, spec, undefined);
  const configs = canRenderConfigs(parsed.violations)
    ? [checkKernelArgs(spec, spec.talosVersion), checkResults(spec, { locate })]
    : [];
  const further = [...(await checkContents(spec, undefined)), ...configs.flatMap((one) => one.violations)];
  const unknown = `machine configs, because this CLI does not know Talos ${spec.talosVersion}`;
  return {
    ...(parsed.spec && { cluster: { name: spec.name, managed: isManaged(spec) } }),
    violations: independent(
      parsed.violations,
      slips.violations,
      withInvisible(placed(further), parsed.warnings),
    ),
    warnings: [...slips.warnings, ...placed(configs.flatMap((one) => one.warnings))],
    skipped: [...NEEDS_SERVER, ...(isKnownContract(spec.talosVersion) ? [] : [unknown])],
  };
}
