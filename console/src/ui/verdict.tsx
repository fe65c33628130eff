/** Shows the server's verdict on a cluster, in the same words on every page. */
import type { Schemas } from '../api/client';
import { displayLabel } from './format';
import { Notice } from './notice';
import { State, toneOf, type Tone } from './state';
import { Age } from './time';

type Verdict = Schemas['Verdict'];

/** Planned downtime is work in progress, not an alarm. */
export const toneOfVerdict = ({ status, planned }: Verdict): Tone =>
  planned && status !== 'available' ? 'busy' : status === 'unknown' ? 'warn' : toneOf(displayLabel(status));

/** A cluster that is being created or deleted has nothing to judge, so its state says more. */
export const isJudged = ({ reason }: Verdict): boolean =>
  !['Creating', 'Deleting', 'NotProbed'].includes(reason);

export const VerdictBadge = ({ verdict }: { verdict: Verdict }) => (
  <State state={displayLabel(verdict.status)} tone={toneOfVerdict(verdict)} />
);

/** The verdict, and the state if it adds something, such as Upgrading. */
export function ClusterHealth({ verdict, state }: { verdict: Verdict; state: string }) {
  if (!isJudged(verdict) || state === 'Deleting') {
    return <State state={state} />;
  }
  if (verdict.status === 'available' && verdict.workers?.loss) {
    return <State state="Available, workers lost" tone="warn" />;
  }
  const isNews = state !== 'Ready' && (state !== 'Degraded' || verdict.status === 'available');
  return (
    <span>
      <VerdictBadge verdict={verdict} />
      {isNews && verdict.status !== 'restoring' && <span className="q-dim"> {state}</span>}
    </span>
  );
}

/** Such as "2 of 3 ready"; undefined without pools or a recent probe. */
export const readyWorkers = ({ workers }: Verdict): string | undefined =>
  workers?.wanted ? `${workers.ready} of ${workers.wanted} ready` : undefined;

const ACTORS: Readonly<Record<'tenant' | 'operator', Partial<Record<Verdict['actor'], string>>>> = {
  tenant: { platform: 'You do not need to do anything.' },
  operator: { tenant: 'The tenant sees the same advice.' },
};

export function VerdictBanner({ verdict, reader }: { verdict: Verdict; reader: keyof typeof ACTORS }) {
  const { status, message, next, actor, since, workers } = verdict;
  const loss = workers?.loss;
  return !isJudged(verdict) ? null : (
    <section aria-label="Health">
      <Notice
        tone={toneOfVerdict(verdict)}
        action={
          since !== null &&
          status !== 'available' && (
            <span className="q-dim">
              for <Age at={since} />
            </span>
          )
        }
      >
        <strong>{displayLabel(status)}</strong>
        <p>{[message, next, loss ? '' : ACTORS[reader][actor]].join(' ').trim()}</p>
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
