/** Shows the server's verdict on a cluster, in the same words on every page. */
import type { ReactNode } from 'react';
import { attentionLabel } from '../../../src/domain/shared/display-labels';
import type { Schemas } from '../api/client';
import { isJudged, type Verdict } from '../api/verdict';
import { displayLabel } from './format';
import { Notice } from './notice';
import { State, toneOf, type Tone } from './state';
import { Age, TimedText } from './time';

/** Planned downtime is work in progress, not an alarm. */
export const toneOfVerdict = ({ status, planned }: Verdict): Tone =>
  planned && status !== 'available' ? 'busy' : status === 'unknown' ? 'warn' : toneOf(displayLabel(status));

interface Judged {
  readonly verdict: Verdict;
  readonly state: string;
}

export const VerdictBadge = ({ verdict }: { verdict: Verdict }) => (
  <State state={verdict.status} tone={toneOfVerdict(verdict)} />
);

const hasVerdict = ({ verdict, state }: Judged): boolean => isJudged(verdict) && state !== 'Deleting';

export const healthLabel = (cluster: Judged): string =>
  hasVerdict(cluster) ? displayLabel(cluster.verdict.status) : cluster.state;

interface ClusterHealthProps extends Judged {
  /** The fleet's lists have this instead of `attention`. */
  readonly halted?: boolean;
  readonly attention?: Schemas['Attention'] | null;
}

export function ClusterHealth({ verdict, state, halted = false, attention }: ClusterHealthProps) {
  const inFleet = halted ? 'Halted' : undefined;
  const held = attention ? attentionLabel(attention) : inFleet;
  if (!hasVerdict({ verdict, state })) {
    return held === undefined ? (
      <State state={state} />
    ) : (
      <State state={`${state}, ${held.toLowerCase()}`} tone="warn" />
    );
  }
  const isAvailable = verdict.status === 'available';
  if (isAvailable && verdict.workers?.loss) {
    return <State state={`${held === 'Halted' ? held : 'Available'}, workers lost`} tone="warn" />;
  }
  if (held !== undefined && (isAvailable || held === 'Halted')) {
    const tone = isAvailable ? 'warn' : toneOfVerdict(verdict);
    return <State state={`${displayLabel(verdict.status)}, ${held.toLowerCase()}`} tone={tone} />;
  }
  return <VerdictBadge verdict={verdict} />;
}

/** Such as "2 of 3 ready"; undefined without pools or a recent probe. */
export const readyWorkers = ({ workers }: Verdict): string | undefined =>
  workers?.wanted ? `${workers.ready} of ${workers.wanted} ready` : undefined;

const ACTORS: Readonly<Record<'tenant' | 'operator', Partial<Record<Verdict['actor'], string>>>> = {
  tenant: { platform: 'You do not need to do anything.' },
  operator: { tenant: 'The tenant sees the same advice.' },
};

interface VerdictBannerProps {
  readonly verdict: Verdict;
  readonly reader: keyof typeof ACTORS;
  /** The button that carries out the advice. */
  readonly action?: ReactNode;
}

export function VerdictBanner({ verdict, reader, action }: VerdictBannerProps) {
  const { status, message, next, actor, since, workers } = verdict;
  const loss = workers?.loss;
  return !isJudged(verdict) ? null : (
    <section aria-label="Health">
      <Notice tone={toneOfVerdict(verdict)}>
        <p>
          <strong>{displayLabel(status)}</strong>
          {since !== null && status !== 'available' && (
            <span className="q-dim">
              {' '}
              for <Age at={since} />
            </span>
          )}
        </p>
        <p>
          <TimedText text={[message, next, loss ? '' : ACTORS[reader][actor]].join(' ').trim()} />
        </p>
        {action && <div>{action}</div>}
      </Notice>
      {loss && (
        <Notice tone="warn">
          <strong>Workers lost</strong>
          <p>{[loss.message, loss.next, ACTORS[reader][loss.actor]].join(' ').trim()}</p>
        </Notice>
      )}
    </section>
  );
}
