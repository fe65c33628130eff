import type { ReactNode } from 'react';
import { supportSession } from '../api/support-context';
import { Command } from './copy';
import { withLocalTimes } from './time';
import classes from './page.module.css';

interface PageProps {
  readonly title: string;
  readonly tab?: string;
  readonly back?: ReactNode;
  readonly lead?: ReactNode;
  readonly actions?: ReactNode;
  readonly children: ReactNode;
}

export function Page({ title, tab = title, back, lead, actions, children }: PageProps) {
  return (
    <div className={classes.page}>
      <title>{`${supportSession === undefined ? '' : 'Support: '}${tab} · Quorate`}</title>
      <header className={classes.header}>
        <div className={classes.heading}>
          {back !== undefined && <div className={classes.back}>{back}</div>}
          <h1>{title}</h1>
          {lead !== undefined && <div className={classes.lead}>{withLocalTimes(lead)}</div>}
        </div>
        <div className={classes.actions}>{actions}</div>
      </header>
      {children}
    </div>
  );
}

interface SectionProps {
  readonly title: string;
  readonly aside?: ReactNode;
  readonly children: ReactNode;
  readonly framed?: boolean;
}

export function Section({ title, aside, children, framed = true }: SectionProps) {
  return (
    <section className={classes.section} aria-label={title}>
      <div className={classes.sectionHead}>
        <h2>{title}</h2>
        {aside}
      </div>
      {framed ? <div className={classes.panel}>{children}</div> : children}
    </section>
  );
}

/** An empty state with an optional next step. */
export function Empty({
  title,
  children,
  command,
  action,
}: {
  title: string;
  children?: ReactNode;
  command?: string | undefined;
  action?: ReactNode;
}) {
  return (
    <div className={classes.empty}>
      <strong>{title}</strong>
      {children !== undefined && <p>{children}</p>}
      {action}
      {command !== undefined && <Command>{command}</Command>}
    </div>
  );
}

export function Loading({ rows = 4 }: { rows?: number | undefined }) {
  return (
    <div className={classes.loading} aria-busy="true">
      <span className="q-hidden">Loading</span>
      {Array.from({ length: rows }, (_, index) => (
        <div key={index} className={classes.line} style={{ width: `${88 - ((index * 17) % 40)}%` }} />
      ))}
    </div>
  );
}
