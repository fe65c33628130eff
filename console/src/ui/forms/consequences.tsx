import type { ReactNode } from 'react';
import type { Schemas } from '../../api/client';
import { Glyph } from '../state';
import classes from './consequences.module.css';

/** Lists a change's effects in order and marks the destructive ones. Effects with topics form a table. */
export function Consequences({
  consequences,
  children,
}: {
  consequences: Schemas['Foreseen']['consequences'];
  children?: ReactNode;
}) {
  if (consequences.length > 0 && consequences.every(({ topic }) => topic !== undefined)) {
    return (
      <dl className={classes.topics}>
        {consequences.map(({ topic, what, destructive }) => (
          <div key={what}>
            <dt>
              <Glyph tone={destructive ? 'bad' : 'idle'} /> {topic}
            </dt>
            <dd>{what}</dd>
          </div>
        ))}
      </dl>
    );
  }
  return (
    <ul className={classes.consequences}>
      {consequences.map(({ what, destructive }) => (
        <li key={what}>
          <Glyph tone={destructive ? 'bad' : 'idle'} /> {what}
        </li>
      ))}
      {children}
    </ul>
  );
}
