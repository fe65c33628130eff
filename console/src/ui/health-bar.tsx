import { Link } from 'react-router';
import type { Schemas } from '../api/client';
import { Glyph, toneOf } from './state';
import { grouped } from './format';
import classes from './health-bar.module.css';

/** Clusters by state. Segments have a minimum width, so small counts stay visible. */
export function HealthBar({ to, summary }: { to: string; summary: Schemas['ClusterSummary'] }) {
  const toStates = (state: string): string => `${to}?state=${encodeURIComponent(state)}`;
  return (
    <section aria-label="Clusters by state" className={classes.health}>
      <div className={classes.bar} aria-hidden>
        {summary.states.map(({ value, count }) => (
          <span key={value} data-tone={toneOf(value)} style={{ flexGrow: count }} />
        ))}
      </div>
      <ul className={classes.legend}>
        {summary.states.map(({ value, count }) => (
          <li key={value}>
            <Link to={toStates(value)}>
              <strong className="q-number">{grouped(count)}</strong>
              <span>
                <Glyph tone={toneOf(value)} size={12} /> {value}
              </span>
            </Link>
          </li>
        ))}
      </ul>
    </section>
  );
}
