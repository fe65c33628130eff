import type { ReactNode } from 'react';
import { Glyph, type Tone } from './state';
import { withLocalTimes } from './time';
import classes from './notice.module.css';

export function Notice({ tone, children, action }: { tone: Tone; children: ReactNode; action?: ReactNode }) {
  return (
    <div className={classes.notice} data-tone={tone}>
      <Glyph tone={tone} size={18} />
      <div className={classes.text}>{withLocalTimes(children)}</div>
      {action}
    </div>
  );
}
