import type { ReactNode } from 'react';
import { useTimedText } from '../time';
import classes from './data-table.module.css';

/** A message in a table cell. It wraps once, and shows in full on hover. `children` come before it. */
export function TwoLines({ text, children }: { text: string; children?: ReactNode }) {
  const shown = useTimedText(text);
  return (
    <div className={classes.twoLines} title={shown}>
      {children}
      {shown}
    </div>
  );
}
