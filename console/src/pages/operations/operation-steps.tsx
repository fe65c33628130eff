import type { Schemas } from '../../api/client';
import { Glyph, toneOf, type Tone } from '../../ui/state';
import { formatDuration, useSpanSince, TimedText } from '../../ui/time';
import classes from './operation-steps.module.css';

type Step = Schemas['Operation']['steps'][number];

export function OperationSteps({ operation }: { operation: Schemas['Operation'] }) {
  return (
    <ol className={classes.steps} aria-label="Steps">
      {operation.steps.map((step) => (
        <StepItem key={step.name} step={step} hasError={operation.error !== null} />
      ))}
      {operation.finishedAt === null && (operation.queued || operation.steps.length === 0) && (
        <li className={classes.message}>
          <TimedText text={operation.message || 'Waiting to start'} />
        </li>
      )}
    </ol>
  );
}

function StepItem({ step, hasError }: { step: Step; hasError: boolean }) {
  const { label, state, count, startedAt, finishedAt, message } = step;
  const isUnfinished = state === 'skipped' || state === 'stopped';
  const tone: Tone = isUnfinished ? 'warn' : toneOf(state);
  // The operation's error follows the steps, and says the same.
  const showsMessage = message !== '' && !(state === 'failed' && hasError);
  return (
    <li className={classes.step} data-tone={tone}>
      <span className={classes.mark}>
        <Glyph tone={tone} />
      </span>
      <span className={classes.name}>
        {label}
        <span className={isUnfinished ? classes.detail : 'q-hidden'}> {state}</span>
        {count !== null && (
          <span className={classes.detail}>
            {' '}
            {count.done}/{count.total}
          </span>
        )}
        {showsMessage && (
          <span className={classes.message}>
            <TimedText text={message} />
          </span>
        )}
      </span>
      <span className={classes.time}>
        {startedAt !== null &&
          (finishedAt !== null ? (
            formatDuration(Date.parse(finishedAt) - Date.parse(startedAt))
          ) : (
            <Since at={startedAt} />
          ))}
      </span>
    </li>
  );
}

const Since = ({ at }: { at: string }) => <>{useSpanSince(Date.parse(at))}</>;
