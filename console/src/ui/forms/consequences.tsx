import type { ReactNode } from 'react';
import type { Schemas } from '../../api/client';
import { Glyph, type Tone } from '../state';
import { TimedText } from '../time';
import classes from './consequences.module.css';

type Consequence = Schemas['Foreseen']['consequences'][number];

function toneOf({ destructive, irreversible }: Consequence): Tone {
  if (destructive) {
    return 'bad';
  }
  return irreversible === true ? 'warn' : 'idle';
}

/** Lists a change's effects in order and marks the destructive and irreversible ones. Effects with topics form a table. */
export function Consequences({
  consequences,
  children,
}: {
  consequences: readonly Consequence[];
  children?: ReactNode;
}) {
  if (consequences.length > 0 && consequences.every(({ topic }) => topic !== undefined)) {
    return (
      <dl className={classes.topics}>
        {consequences.map((one) => (
          <div key={one.what}>
            <dt>
              <Glyph tone={toneOf(one)} /> {one.topic}
            </dt>
            <dd>
              <TimedText text={one.what} />
            </dd>
          </div>
        ))}
      </dl>
    );
  }
  return (
    <ul className={classes.consequences}>
      {consequences.map((one) => (
        <li key={one.what}>
          <Glyph tone={toneOf(one)} /> <TimedText text={one.what} />
        </li>
      ))}
      {children}
    </ul>
  );
}
