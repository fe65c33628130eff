import type { ReactNode } from 'react';
import { TimedText } from '../time';
import classes from './data-table.module.css';

/** A message in a table cell. It wraps once, and shows in full on hover. `children` come before it. */
export const TwoLines = ({ text, children }: { text: string; children?: ReactNode }) => (
  <div className={classes.twoLines} title={text}>
    {children}
    <TimedText text={text} />
  </div>
);
