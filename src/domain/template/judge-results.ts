/**
 * What the machines of a template would be sent, judged before anything is: each config is rendered with placeholder
 * secrets, and what Talos would refuse in it is told at the patch that brought it in.
 */
import {
  isManaged,
  type ClusterSpec,
  type MachineSetSpec,
  type MachineSpec,
  type PatchSpec,
} from '../cluster/cluster-spec';
import { setPath } from '../cluster/set-path';
import { readPatch } from '../machine-config/merge/apply-patch';
import { identityOf, isMap, type ConfigMap, type ConfigValue } from '../machine-config/config-document';
import type { Finding } from '../machine-config/validate/config-rules';
import { PLACEHOLDER_HOSTNAME, placeholderDocuments } from '../machine-config/render/placeholder-documents';
import { withOneHostname } from '../machine-config/render/render-machine-config';
import { isKnownContract } from '../machine-config/talos-contract';
import { validateDocuments } from '../machine-config/validate/validate-machine-config';
import { managedPatches } from '../patch/managed-patches';
import { DomainError, type Violation } from '../shared/errors';
import type { Place } from '../yaml/yaml-tree';

export interface ResultContext {
  /** As `ParsedTemplate.locate`. */
  readonly locate: (path: string) => Place | undefined;
  /** Without v: what the cluster was created with, when it exists. */
  readonly contractVersion?: string;
}

interface PlacedPatch {
  /** `Workers[gpu].patches[0]`; undefined for those of the platform. */
  readonly path: string | undefined;
  readonly content: string;
}

/** Machines that get the same config but for names and addresses. */
interface Target {
  readonly path: string;
  readonly role: MachineSetSpec['role'];
  readonly patches: readonly PlacedPatch[];
}

type Apply = (documents: readonly ConfigMap[]) => ConfigMap[];

export function judgeResults(spec: ClusterSpec, context: ResultContext): Violation[] {
  const contractVersion = context.contractVersion ?? spec.talosVersion;
  // The check of versions says more about these than a config could.
  if (!isKnownContract(contractVersion) || !isKnownContract(spec.talosVersion)) {
    return [];
  }
  const judge = new ResultJudge(spec, contractVersion, context);
  for (const target of targetsOf(spec, contractVersion)) {
    judge.judge(target);
  }
  return judge.violations;
}

function targetsOf(spec: ClusterSpec, contractVersion: string): Target[] {
  const sets = [spec.controlPlane, ...spec.workers];
  const ofSet = (set: MachineSetSpec, machine?: MachineSpec): Target => {
    const path = setPath(set);
    const machinePath = machine && `Machine[${machine.machineId}]`;
    const hidden = isManaged(spec) ? managedPatches({ role: set.role, contractVersion }) : [];
    return {
      path: machinePath ?? path,
      role: set.role,
      patches: [
        ...placed('Cluster', spec.patches).filter(
          (_, index) => set.role === 'worker' || spec.patches[index]?.workersOnly !== true,
        ),
        ...placed(path, set.patches),
        ...placed(machinePath ?? '', machine?.patches ?? []),
        ...hidden.map(({ content }) => ({ path: undefined, content })),
      ],
    };
  };
  const listedBy = new Map(
    sets.flatMap((set) =>
      set.source.kind === 'machines' ? set.source.machineIds.map((id) => [id, set] as const) : [],
    ),
  );
  const named = spec.machines
    .filter(({ patches }) => patches.length > 0)
    .flatMap((machine) => {
      const set = listedBy.get(machine.machineId);
      return set === undefined ? [] : [ofSet(set, machine)];
    });
  return [...sets.map((set) => ofSet(set)), ...named];
}

const placed = (path: string, patches: readonly PatchSpec[]): PlacedPatch[] =>
  patches.map(({ content }, index) => ({ path: `${path}.patches[${index}]`, content }));

class ResultJudge {
  readonly violations: Violation[] = [];
  private readonly seen = new Set<string>();
  private readonly flawless = new Set<string>();
  /** Those that were told already count too. */
  private faults = 0;
  /** One patch reaches many machines, and is read once. */
  private readonly read = new Map<string, Apply>();

  constructor(
    private readonly spec: ClusterSpec,
    private readonly contractVersion: string,
    private readonly context: ResultContext,
  ) {}

  judge(target: Target): void {
    // Thousands of sets may share a config: nothing is to be told of one that was flawless before.
    const config = JSON.stringify([target.role, target.patches.map(({ content }) => content)]);
    if (this.flawless.has(config)) {
      return;
    }
    const before = this.faults;
    this.judgeOne(target);
    if (this.faults === before) {
      this.flawless.add(config);
    }
  }

  private judgeOne(target: Target): void {
    const base = this.baseOf(target);
    const result = target.patches.reduce((documents, patch) => this.apply(documents, patch, target), base);
    const findings = this.validate(result);
    if (findings.length > 0) {
      this.blame(target, base, findings);
    }
  }

  private validate(documents: ConfigMap[]): Finding[] {
    return validateDocuments(withOneHostname(documents, PLACEHOLDER_HOSTNAME), this.spec.talosVersion);
  }

  /** Names, addresses and disks are those of any machine: no rule looks at them. */
  private baseOf({ role }: Target): ConfigMap[] {
    return placeholderDocuments(this.spec, role, this.contractVersion);
  }

  /** A patch that does not apply is told, and left out. */
  private apply(documents: ConfigMap[], patch: PlacedPatch, target: Target): ConfigMap[] {
    try {
      return this.reader(patch.content)(documents);
    } catch (error) {
      if (!(error instanceof DomainError)) {
        throw error;
      }
      const remedy = error.options.help ?? 'Correct the patch, or move it to where it applies.';
      this.tell(patch, target, { path: '', code: error.code, reason: error.message, remedy });
      return documents;
    }
  }

  private reader(content: string): Apply {
    const known = this.read.get(content) ?? readPatch(content);
    this.read.set(content, known);
    return known;
  }

  /** Once more, patch by patch: the first after which a finding is there is the one to correct. */
  private blame(target: Target, base: ConfigMap[], findings: readonly Finding[]): void {
    const open = new Map(findings.map((finding) => [keyOf(finding), finding]));
    let documents = base;
    for (const patch of target.patches) {
      const before = documents;
      documents = this.apply(before, patch, target);
      for (const finding of this.validate(documents)) {
        if (open.delete(keyOf(finding))) {
          this.tell(patch, target, { ...finding, path: ownPath(finding.path, before) });
        }
      }
    }
  }

  private tell(patch: PlacedPatch, target: Target, finding: Finding): void {
    this.faults += 1;
    const path = patch.path === undefined ? target.path : `${patch.path}: ${finding.path}`.replace(/: $/, '');
    const at = this.context.locate(path) ?? this.context.locate(patch.path ?? target.path);
    const key = `${path} ${finding.code} ${finding.reason}`;
    if (this.seen.has(key)) {
      return;
    }
    this.seen.add(key);
    const what = finding.path === '' ? '' : `${finding.path} `;
    const cause = patch.path === undefined ? ', together with what the platform sets' : '';
    const reason = `Talos ${this.spec.talosVersion} would refuse the config of ${target.path}${cause}: ${what}${finding.reason}.`;
    this.violations.push({ ...at, path, code: finding.code, reason, remedy: finding.remedy });
  }
}

const keyOf = ({ path, code, reason }: Finding): string => `${path} ${code} ${reason}`;

/** Lists are appended: the third item of the result may be the first of the patch. */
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
