/** Says of a halted rollout or an overdue wait who must act, and how. */
import type { ReactNode } from 'react';
import type { Schemas } from '../../api/client';
import { Notice } from '../../ui/notice';
import { TimedText } from '../../ui/time';
import classes from '../../ui/page.module.css';

type Advice = Schemas['Advice'];
type Reader = 'tenant' | 'operator';

function titleOf({ actor, retryable }: Advice, reader: Reader): string {
  const what = retryable ? 'this halt' : 'this';
  if (actor === 'nobody') {
    return retryable ? 'The rollout is halted' : 'The cluster is waiting';
  }
  if (reader === 'operator') {
    return `The ${actor} must resolve ${what}`;
  }
  return actor === 'platform'
    ? `The platform will resolve ${what}`
    : `This ${retryable ? 'halt ' : ''}needs your action`;
}

interface AdviceNoticeProps {
  readonly advice: Advice;
  readonly reader: Reader;
  /** The buttons of the remedies. */
  readonly children: ReactNode;
}

export function AdviceNotice({ advice, reader, children }: AdviceNoticeProps) {
  const { on, message, action, command, retryable } = advice;
  return (
    <div role="group" aria-label={retryable ? 'Halted rollout' : 'Wait'}>
      <Notice tone="warn">
        <strong>{titleOf(advice, reader)}</strong>
        <p>
          {on}: <TimedText text={message} />
        </p>
        <p className="q-dim">
          <TimedText text={action.replace(command ?? '', '')} />
          {command !== null && <code>{command}</code>}
        </p>
        <div className={classes.actions}>{children}</div>
      </Notice>
    </div>
  );
}
