/**
 * Parses a cluster template strictly and reports all errors at once. Checks only the syntax of versions; `checkCreate`
 * and `checkChange` check them against the release catalog.
 */
import { BUILT_IN_TIERS } from '../sizes/size-tiers';
import type { ClusterSpec, MachineSetSpec, MachineSpec } from '../clusters/cluster-spec';
import type { CheckVerdict } from '../shared/errors';
import { Report } from '../yaml/report';
import { admitYaml } from '../yaml/read-yaml';
import { entryOf, type Place, type YamlNode } from '../yaml/yaml-tree';
import { checkTemplate, type Placed } from './check-template';
import { collectDocuments, type TemplateDocuments } from './collect-documents';
import { checkManaged } from './check-managed';
import { collectFiles } from './collect-files';
import { readCluster } from './read/read-cluster';
import { readMachine } from './read/read-machine';
import { readControlPlane, readWorkers } from './read/read-machine-set';
import { peekVersion } from './read/suggest-version';
import { warnOfBlanks } from './read/warn-of-blanks';
import { draftOf } from './independent-errors';
import { ContentBudget, type TemplateContext } from './template-context';
import { translatePatches } from './translate-patches';
import { findInvisible, withInvisible } from '../yaml/find-invisible';

export interface TemplateInput {
  readonly text: string;
  /** The template's file name, for messages. */
  readonly fileName?: string;
  /** File contents by POSIX path, relative to the template. */
  readonly files?: Readonly<Record<string, string>>;
  /** How many folders the template is below its repository's root. Paths may go up that far. */
  readonly depth?: number | undefined;
  /** The cluster may exist with an older config layout, so `checkResults` decides whether JSON6902 is allowed. */
  readonly mayExist?: true;
  /** Defaults to the built-in sizes. */
  readonly sizes?: TemplateContext['sizes'] | undefined;
}

export interface ParsedTemplate extends CheckVerdict {
  /** The parsed spec; absent if there are violations. */
  readonly spec?: ClusterSpec;
  /** What could be read despite the violations, for further checks. It must never be stored. */
  readonly draft?: ClusterSpec;
  /** Source positions by path, excluding those inside patches. */
  readonly places: ReadonlyMap<string, Place>;
  /** Where a path such as `Cluster.talos.version` was written. */
  locate(path: string): Place | undefined;
}

export const DEFAULT_FILE_NAME = 'template.yaml';

export function parseTemplate({
  text,
  fileName = DEFAULT_FILE_NAME,
  files = {},
  depth = 0,
  mayExist,
  sizes = BUILT_IN_TIERS,
}: TemplateInput): ParsedTemplate {
  const report = new Report();
  const [first, ...others] = admitYaml({ text, file: fileName }, report);
  const collected = collectFiles(files, report);
  const parsedFiles: TemplateContext['parsedFiles'] = new Map();
  const spec =
    first === undefined
      ? undefined
      : readSpec(collectDocuments([first, ...others], report), {
          files: collected,
          report,
          depth,
          parsedFiles,
          sizes,
          ...(mayExist && { mayExist }),
        });
  const invisible = [
    findInvisible(text, fileName),
    ...[...parsedFiles.keys()].map((file) => findInvisible(collected.get(file) ?? '', file)),
  ].flat();
  const violations = withInvisible(report.violations, invisible);
  const warnings = [...report.warnings, ...invisible.slice(0, 10)];
  const result = {
    violations,
    warnings,
    places: report.knownPlaces,
    locate: (path: string) => report.locate(path),
  };
  if (spec === undefined) {
    return result;
  }
  return violations.length === 0 ? { spec, ...result } : { draft: draftOf(spec, violations), ...result };
}

function readSpec(
  documents: TemplateDocuments,
  shared: Pick<TemplateContext, 'files' | 'report' | 'mayExist' | 'depth' | 'parsedFiles' | 'sizes'>,
): ClusterSpec | undefined {
  const { report } = shared;
  const managed = checkManaged(documents, report);
  const talosVersion = peekVersion(documents.cluster?.node, 'talos');
  const context: TemplateContext = {
    ...shared,
    budget: new ContentBudget(),
    managed: managed.kind !== 'unmanaged',
    ...(talosVersion !== undefined && { talosVersion }),
  };
  const cluster = documents.cluster && readCluster(documents.cluster, context);
  const controlPlane = documents.controlPlane && readControlPlane(documents.controlPlane, context);
  const workers = documents.workers.flatMap((spot) => placed(readWorkers(spot, context), spot));
  const controlPlaneSet = controlPlane ?? (managed.kind === 'by-feature' ? managed.controlPlane : undefined);
  const machines = readMachines(documents, { controlPlane: controlPlaneSet, workers }, context);
  const spots = [
    documents.cluster ?? [],
    documents.controlPlane ?? [],
    documents.workers,
    documents.machines,
  ];
  warnOfBlanks(spots.flat(), report);
  if (controlPlaneSet === undefined || cluster === undefined) {
    return undefined;
  }
  const spec = {
    ...cluster,
    controlPlane: controlPlaneSet,
    workers: workers.map(({ value }) => value),
    machines,
  };
  const placedControlPlane = documents.controlPlane && placed(controlPlaneSet, documents.controlPlane)[0];
  checkTemplate(spec, { controlPlane: placedControlPlane, workers }, report);
  return translatePatches(spec, report);
}

interface Sets {
  readonly controlPlane: MachineSetSpec | undefined;
  readonly workers: readonly Placed<MachineSetSpec>[];
}

/** A machine's patches are validated for the role of its set. */
function readMachines(documents: TemplateDocuments, sets: Sets, context: TemplateContext): MachineSpec[] {
  const source = sets.controlPlane?.source;
  const controlPlane = new Set(source?.kind === 'machines' ? source.machineIds : []);
  return documents.machines.flatMap((spot) => {
    const name = entryOf(spot.node, 'name')?.value;
    const id = name?.kind === 'scalar' ? name.text.toLowerCase() : '';
    return readMachine(spot, controlPlane.has(id) ? 'control-plane' : 'worker', context) ?? [];
  });
}

function placed<T>(value: T | undefined, { path, node }: { path: string; node: YamlNode }): Placed<T>[] {
  return value === undefined ? [] : [{ value, path, at: node.at }];
}
