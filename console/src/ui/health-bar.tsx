import { Link } from 'react-router';
import { Glyph, toneOf } from './state';
import { displayLabel, grouped } from './format';
import classes from './health-bar.module.css';

/** Clusters by state or verdict. Segments have a minimum width, so small counts stay visible. */
export function HealthBar({
  to,
  by,
  shares,
}: {
  to: string;
  by: 'state' | 'verdict';
  shares: readonly { readonly value: string; readonly label?: string; readonly count: number }[];
}) {
  const linkTo = (value: string): string => `${to}?${by}=${encodeURIComponent(value)}`;
  return (
    <section
      aria-label={by === 'state' ? 'Clusters by state' : 'Clusters by health'}
      className={classes.health}
    >
      <div className={classes.bar} aria-hidden>
        {shares.map(({ value, count }) => (
          <span key={value} data-tone={toneOf(displayLabel(value))} style={{ flexGrow: count }} />
        ))}
      </div>
      <ul className={classes.legend}>
        {shares.map(({ value, label = displayLabel(value), count }) => (
          <li key={value}>
            <Link to={linkTo(value)}>
              <strong className="q-number">{grouped(count)}</strong>
              <span>
                <Glyph tone={toneOf(displayLabel(value))} size={12} /> {label}
              </span>
            </Link>
          </li>
        ))}
      </ul>
    </section>
  );
}
