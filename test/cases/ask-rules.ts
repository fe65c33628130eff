/** Asks the rules that a sync obeys, and the planner, what they say to one case; the answer is a word and its reason. */
import { isManaged, type ClusterSpec } from '../../src/domain/clusters/cluster-spec';
import { checkUnavailableFields } from '../../src/domain/clusters/check-unavailable-fields';
import { refuseEtcdDowngrade } from '../../src/domain/clusters/refuse-etcd-downgrade';
import { refuseUnavailableChange } from '../../src/domain/templates/refuse-unavailable-change';
import { planCluster } from '../../src/domain/planner/plan-cluster';
import { SHIPPED_RELEASES } from '../../src/domain/versions/shipped-releases';
import type { Violation, CheckVerdict } from '../../src/domain/shared/errors';
import { checkResults } from '../../src/domain/templates/check-results';
import { parseTemplate } from '../../src/domain/templates/parse-template';
import {
  checkClusterVersionChange,
  type ClusterVersionChange,
} from '../../src/domain/versions/check-version-change';
import { checkCreate } from '../../src/domain/versions/check-versions';
import { DEFAULT_VERSION_POLICY, type VersionPolicy } from '../../src/domain/versions/version-policy';
import type { VersionPair } from '../../src/domain/versions/version-verdict';
import { A_SPEC, type SnapshotBuilder } from '../support/a-cluster';

export interface Answer {
  /** allow, allow+warn, refuse. */
  readonly got: string;
  readonly note: string;
}

export const toldOf = (violations: readonly Violation[]): string =>
  violations
    .slice(0, 3)
    .map((v) => `${v.code}${v.line ? ` ${v.file}:${v.line}:${v.column}` : ''} ${v.path}: ${v.reason}`)
    .join('\n      ');

const answer = ({ violations, warnings }: CheckVerdict): Answer =>
  violations.length > 0
    ? { got: 'refuse', note: toldOf(violations) }
    : { got: warnings.length > 0 ? 'allow+warn' : 'allow', note: toldOf(warnings) };

const context = (policy: Partial<VersionPolicy> = {}) => ({
  catalogue: SHIPPED_RELEASES,
  policy: { ...DEFAULT_VERSION_POLICY, ...policy },
  managed: false,
  now: new Date(),
});

/** A new cluster of the tenant's own machines. */
export const create = (talosVersion: string, kubernetesVersion: string): Answer =>
  answer(checkCreate({ talosVersion, kubernetesVersion }, context()));

export interface Change extends Partial<Omit<ClusterVersionChange, 'from' | 'to'>> {
  readonly from: VersionPair;
  readonly to: VersionPair;
  readonly policy?: Partial<VersionPolicy>;
  /** Of the spec, before and after. */
  readonly was?: Partial<ClusterSpec>;
  readonly is?: Partial<ClusterSpec>;
}

const OWN: ClusterSpec = {
  ...A_SPEC,
  controlPlane: { ...A_SPEC.controlPlane, source: { kind: 'class', className: 'a', size: 3 } },
};

/** Nobody waits for a backup. */
export function change({ from, to, policy, was, is, ...more }: Change): Answer {
  const before = { ...OWN, ...from, ...was };
  const after = { ...OWN, ...to, ...is };
  const createdWithTalos = more.createdWithTalos ?? SHIPPED_RELEASES.releases[0]?.version ?? '';
  const living = { observedTalos: [], ...more, from, to };
  const verdict = checkClusterVersionChange(living, { ...context(policy), managed: isManaged(before) });
  const others = [
    ...checkUnavailableFields(after).violations,
    ...refuseEtcdDowngrade(before, after, { catalogue: SHIPPED_RELEASES, createdWithTalos }),
    ...refuseUnavailableChange({ before, after, allowUnprotected: true }),
  ];
  return answer({ ...verdict, violations: [...verdict.violations, ...others] });
}

export interface Written {
  readonly talos: string;
  readonly kubernetes: string;
  /** Lines of the Cluster document. */
  readonly more?: string;
}

/** A template in which these words stand, for a cluster that was made with Talos 1.11. */
export function written({ talos, kubernetes, more = '' }: Written): Answer {
  const cluster = `kind: Cluster\nname: a\nkubernetes: {version: ${kubernetes}}\ntalos: {version: ${talos}}`;
  const text = `${cluster}\n${more}\n---\nkind: ControlPlane\nmachineClass: {name: a, size: 1}\n`;
  const { spec, violations, warnings, locate } = parseTemplate({ text, mayExist: true });
  if (spec === undefined) {
    return answer({ violations, warnings });
  }
  const created = checkCreate(spec, { ...context(), locate });
  const results = checkResults(spec, { locate, contractVersion: '1.11.6' }).violations;
  return answer({ violations: [...created.violations, ...results], warnings });
}

/** Which of these steps the planner takes, as `UpgradeTalos b`; what holds back the others is the note. */
export function planned(given: SnapshotBuilder, type: RegExp): { readonly steps: string[]; note: string } {
  const { steps, explain, conditions } = planCluster(given.build());
  const named = steps.map((step) => `${step.type} ${step.target}`).filter((step) => type.test(step));
  const why = [
    ...explain.refused.map(({ target, reason }) => `${target}: ${reason}`),
    ...explain.waiting.map(({ on, message }) => `${on}: ${message}`),
    ...conditions
      .filter(({ status }) => status === 'False')
      .map(({ reason, message }) => `${reason}: ${message}`),
  ];
  return { steps: named, note: why.join('\n      ') };
}
