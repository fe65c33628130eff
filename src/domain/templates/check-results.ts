/** Checks the configs that a template would render, and reports each problem at the patch that caused it. */
import { isManaged, type ClusterSpec } from '../clusters/cluster-spec';
import { identityOf, isMap, type ConfigMap, type ConfigValue } from '../machine-config/config-document';
import { isKnownContract } from '../versions/talos-contract';
import { admitDocuments } from '../machine-config/validate/admit-documents';
import type { Finding } from '../machine-config/validate/finding';
import { validateDocuments } from '../machine-config/validate/validate-machine-config';
import { refuseCoveredChoices, warnOfCoveredAddresses } from '../network/check-config-addresses';
import { NEWEST_CONFIG_REVISION } from '../platform-config/config-revisions';
import { platformPatches } from '../platform-config/platform-patches';
import type { Violation, CheckVerdict } from '../shared/errors';
import { MIB } from '../shared/units';
import { inMib } from '../yaml/yaml-limits';
import type { Place } from '../yaml/yaml-tree';
import { checkLeftRunning, checkWorkerPatch } from './check-idle-patches';
import { checkKubelet } from './check-kubelet';
import { checkWorkerNode } from './check-worker-node';
import {
  checkImageTags,
  checkRename,
  checkWorkloadIdentity,
  networkChanges,
  sharedHostnames,
} from './cluster-rules';
import {
  counterpartsIn,
  isUsed,
  layersOf,
  listConfigTargets,
  settled,
  withPatches,
  type ConfigTarget,
  type Layer,
} from '../clusters/config-targets';
import { talosHas } from '../versions/talos-capabilities';
import { combineSchematic } from '../schematic/schematic';
import { checkEncryption } from '../storage/check-volumes';
import { checkExtensionConfigs } from './check-extension-configs';
import { checkLinkFirewall } from './check-link-firewall';

export interface ResultContext {
  readonly locate: (path: string) => Place | undefined;
  /** The Talos version at cluster creation, if the cluster exists. */
  readonly contractVersion?: string;
  /** The stored spec. Problems that it already has are only warnings, so the cluster can still be changed. */
  readonly before?: ClusterSpec | undefined;
  /** The cluster is running, so its network settings are immutable. */
  readonly isRunning?: boolean;
  readonly konnectivityDefault?: boolean | undefined;
}

type Inspect = (layer: Layer) => Finding[];

const MAX_FINDINGS = 200;
/** Size reserved for the base config and its certificates. */
const BASE_BYTES = 32 * 1024;

export function checkResults(spec: ClusterSpec, context: ResultContext): CheckVerdict {
  const { contractVersion = spec.talosVersion, before, locate, konnectivityDefault = false } = context;
  // The version checks report unknown Talos versions.
  if (![contractVersion, spec.talosVersion].every(isKnownContract)) {
    return { violations: [], warnings: [] };
  }
  const targets = listConfigTargets(spec, contractVersion);
  const stored = before === undefined ? [] : listConfigTargets(before, contractVersion);
  const inspect = inspector(spec, targets);
  const inspectStored = inspector(before ?? spec, stored);
  const storedOf = counterpartsIn(stored);
  const checkNetwork = networkChanges(stored);
  const violations = new Blame(spec, locate);
  const warnings = new Blame(spec, locate);
  const withPlatform = ({ set: { role }, top }: ConfigTarget, of: ClusterSpec): Layer =>
    withPatches(
      top,
      platformPatches({
        spec: of,
        role,
        managed: isManaged(of),
        contractVersion,
        konnectivityDefault,
        configRevision: NEWEST_CONFIG_REVISION,
      }),
    );
  for (const target of targets.filter(isUsed)) {
    const whole = { ...target, top: withPlatform(target, spec) };
    const old = storedOf(target);
    const found = inspect(whole.top);
    const known = new Set(
      old === undefined || found.length === 0
        ? []
        : inspectStored(withPlatform(old, before ?? spec)).map(keyOf),
    );
    violations.addFailedPatches(whole);
    violations.add(
      whole,
      inspect,
      found.filter((finding) => !known.has(keyOf(finding))),
    );
    warnings.add(
      whole,
      inspect,
      found.filter((finding) => known.has(keyOf(finding))),
    );
    warnings.addIdlePatches(target);
    warnings.add(target, warnerOf(spec, target));
    if (target.set.role === 'worker') {
      const running = context.isRunning === true && old?.machines ? old.top.documents : undefined;
      warnings.add(target, ({ documents }) => checkWorkerNode(documents, spec.talosVersion, running));
    }
    if (old !== undefined && context.isRunning === true) {
      violations.add(target, ({ documents }) => checkNetwork(documents, old.top.documents));
      if (target.set.role === 'control-plane') {
        warnings.add(target, ({ documents }) => checkLeftRunning(documents, old.top.documents));
      }
      warnings.add(target, ({ documents }) =>
        old.machines * target.machines > 0 ? checkRename(documents, old.top.documents) : [],
      );
    }
  }
  return { violations: violations.list(), warnings: warnings.list() };
}

/** The warnings that do not depend on the stored template. */
function warnerOf(spec: ClusterSpec, { set, machine }: ConfigTarget): Inspect {
  const extensions = combineSchematic(spec, set, machine)?.extensions;
  return ({ documents }) => [
    ...warnOfCoveredAddresses(documents),
    ...checkExtensionConfigs(documents, extensions),
    ...checkLinkFirewall(documents, set.role, spec.talosVersion),
    ...(spec.features.diskEncryption ? checkEncryption(documents) : []),
  ];
}

function inspector(spec: ClusterSpec, targets: readonly ConfigTarget[]): Inspect {
  const checkHostname = sharedHostnames(targets);
  const inspected = new Map<Layer, Finding[]>();
  const inspect: Inspect = (layer) => {
    const config = settled(layer, spec);
    const basic = validateDocuments(config, spec.talosVersion);
    const reported = new Set(basic.map(({ path }) => path));
    const further = [
      ...admitDocuments(config, spec.talosVersion),
      ...checkImageTags(config, spec),
      ...checkWorkloadIdentity(config, spec),
      ...checkKubelet(config),
      ...refuseCoveredChoices(config),
      ...checkHostname(config),
      ...layersOf(layer).flatMap(({ findings = [] }) => findings),
    ];
    return [...basic, ...further.filter(({ path }) => !reported.has(path)), ...checkSize(layer, spec)];
  };
  return (layer) => {
    const findings = inspected.get(layer) ?? inspect(layer);
    inspected.set(layer, findings);
    return findings;
  };
}

function checkSize({ characters }: Layer, { talosVersion }: ClusterSpec): Finding[] {
  const limit = (talosHas('largeConfigs', talosVersion) ? 32 : 4) * MIB;
  const reason = `makes the config about ${inMib(characters + BASE_BYTES)}; a new machine accepts at most ${inMib(limit)}`;
  return characters + BASE_BYTES > limit
    ? [
        {
          path: '',
          code: 'CONFIG_TOO_LARGE',
          reason,
          remedy: 'Move inline manifests to kubernetes.manifests.',
        },
      ]
    : [];
}

const keyOf = ({ path, code, reason }: Finding): string =>
  code === 'CONFIG_TOO_LARGE' ? code : `${path} ${code} ${reason}`;

/** Attributes findings to patches. A shared patch is reported once. */
class Blame {
  private readonly found = new Map<string, Violation>();

  constructor(
    private readonly spec: ClusterSpec,
    private readonly locate: ResultContext['locate'],
  ) {}

  list(): Violation[] {
    return [...this.found.values()];
  }

  addFailedPatches(target: ConfigTarget): void {
    for (const layer of layersOf(target.top)) {
      if (layer.error !== undefined) {
        const { code, message: reason, options } = layer.error;
        this.report(layer, target, {
          path: '',
          code,
          reason,
          remedy: options.help ?? 'Correct the patch, or move it to where it applies.',
        });
      }
    }
  }

  addIdlePatches(target: ConfigTarget): void {
    for (const layer of target.set.role === 'worker' ? layersOf(target.top) : []) {
      // A cluster-wide patch also reaches the control plane.
      if (
        layer.content !== undefined &&
        layer.error === undefined &&
        layer.path?.startsWith('Cluster.') === false
      ) {
        checkWorkerPatch(layer.content).forEach((finding) => this.report(layer, target, finding));
      }
    }
  }

  /** Attributes each finding to the patch that introduced it. */
  add(target: ConfigTarget, inspect: Inspect, findings = inspect(target.top)): void {
    for (const finding of findings.slice(0, Math.max(0, MAX_FINDINGS - this.found.size))) {
      let layer = target.top;
      while (
        layer.below !== undefined &&
        inspect(layer.below).some((other) => keyOf(other) === keyOf(finding))
      ) {
        layer = layer.below;
      }
      this.report(layer, target, { ...finding, path: ownPath(finding.path, layer.below?.documents ?? []) });
    }
  }

  private report(layer: Layer, target: ConfigTarget, { code, remedy, ...finding }: Finding): void {
    const path = layer.path === undefined ? target.path : `${layer.path}: ${finding.path}`.replace(/: $/, '');
    // The error path includes the field, unless a platform patch or a removed patch is the cause.
    const conflict = layer.below === undefined ? '' : 'Conflict with platform settings: ';
    const reason = `${layer.path === undefined ? `${conflict}${finding.path} ` : ''}${finding.reason} (Talos ${this.spec.talosVersion}).`;
    const at = this.locate(path) ?? this.locate(layer.path ?? target.path);
    this.found.set(keyOf({ path, code, reason, remedy }), { ...at, path, code, reason, remedy });
  }
}

/** Converts list indexes in the merged config to indexes in the patch, because lists are appended. */
function ownPath(path: string, before: readonly ConfigMap[]): string {
  const steps = path.split('.');
  const ofKind = before.find((document) => identityOf(document).kind === steps[0]);
  let at: ConfigValue | undefined = ofKind ?? before.find((document) => identityOf(document).kind === '');
  const own = steps.map((step, index) => {
    if (ofKind !== undefined && index === 0) {
      return step;
    }
    if (Array.isArray(at)) {
      const position = Number(step);
      const shifted = position - at.length;
      at = at[position];
      return shifted >= 0 ? String(shifted) : step;
    }
    at = isMap(at) && Object.hasOwn(at, step) ? at[step] : undefined;
    return step;
  });
  return own.join('.');
}
