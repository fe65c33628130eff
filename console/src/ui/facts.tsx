import type { ReactNode } from 'react';
import { withLocalTimes } from './time';
import classes from './facts.module.css';

export function Facts({ facts }: { facts: Readonly<Record<string, ReactNode>> }) {
  return (
    <dl className={classes.facts}>
      {Object.entries(facts).map(([name, value]) =>
        value === undefined || value === null ? null : (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{withLocalTimes(value)}</dd>
          </div>
        ),
      )}
    </dl>
  );
}
