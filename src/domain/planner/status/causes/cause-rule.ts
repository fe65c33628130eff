/** The columns of the table of causes. */
import type { ConditionReason } from '../../../shared/condition-names';
import type { RefusalReason } from '../../model/refusal';
import { MINUTE_MS } from '../../../shared/units';
import type { StuckObject } from '../../model/cluster-plan';
import type { ClusterSnapshot } from '../../model/cluster-snapshot';
import type { Remedy } from '../../model/remedy';
import type { WaitCause, Wait, WaitOf } from '../../model/wait';

type From<W, Result> = (wait: W, snapshot: ClusterSnapshot) => Result;

interface Texts<W> {
  /** Describes the cause without any data. The manual shows it, and so does a wait without another text. */
  readonly summary: string;
  /** For every reader, so it names none of the tenant's pods, namespaces, budgets, manifests, checks or reasons. */
  readonly text?: From<W, string>;
  /** Replaces the text for the tenant and in a support session. */
  readonly tenantText?: From<W, string>;
  /** What operators see in place of a subject that has such a name. */
  readonly operatorSubject?: string;
  /** The causes whose waits on the same subject would only repeat this one. */
  readonly covers?: From<W, readonly WaitCause[]>;
}

/** The names of stuck objects that are neither a cause nor another reason. */
export const STUCK_NAMES = [
  'DataDisk',
  'InstallFailed',
  'ImagePullFailed',
  'KubernetesApi',
  'WaitingForProvider',
] as const;

export interface StuckRule<W> {
  readonly kind: StuckObject['kind'];
  readonly after: number | 'drainTimeout';
  /** The name in the list of stuck objects, if it is not the cause's. */
  readonly waitsFor?: From<W, (typeof STUCK_NAMES)[number] | ConditionReason | RefusalReason>;
  /** Replaces the texts in that list, for every reader. */
  readonly text?: From<W, string>;
}

export type Advised = Remedy & Partial<Pick<StuckObject, 'forceable' | 'ofPlatform'>>;

/** The wait ends by itself. */
interface Passing {
  readonly actor: 'nobody';
  readonly remedy?: undefined;
}

type Lasting<W> = {
  /** The fix in general. The manual shows it, and it is the advice unless `advise` knows better. */
  readonly remedy: string;
  readonly stuck: StuckRule<W> | 'never';
  /** How long the wait must last, or be stuck if it can be, before whoever must act is notified. */
  readonly notifyAfterMs: number | 'never';
  /** The ID of the machine set whose next replacement tries again. The incident lasts until that one is healthy. */
  readonly retriedIn?: From<W, string | undefined>;
} & (
  | { readonly actor: Remedy['actor']; readonly advise?: From<W, Advised> }
  | { readonly actor: 'either'; readonly advise: From<W, Advised> }
);

export type CauseRule<W = Wait> = Texts<W> & (Passing | Lasting<W>);

/** One row for each of the causes, so that a cause without a row does not compile. */
export type CauseRules<W extends { readonly cause: WaitCause }> = {
  readonly [Cause in W['cause']]: CauseRule<WaitOf<Cause>>;
};

/** Long enough for a retry, a reboot or a person who is already at work to end the wait. */
export const NOTIFY_DELAY_MS = 15 * MINUTE_MS;
