import { type ReactNode, useState } from 'react';
import classes from './fold.module.css';

interface FoldProps {
  readonly title: string;
  /** Sums up the content. */
  readonly note?: ReactNode;
  /** Opens it whenever this turns true. */
  readonly opens?: boolean;
  readonly onToggle?: (isOpen: boolean) => void;
  readonly children: ReactNode;
}

/** Details that most users do not need. They are rendered only while open. */
export function Fold({ title, note, opens = false, onToggle, children }: FoldProps) {
  const [state, setState] = useState({ opens, isOpen: opens });
  if (state.opens !== opens) {
    setState({ opens, isOpen: opens || state.isOpen });
  }
  return (
    <details
      className={classes.fold}
      open={state.isOpen}
      onToggle={({ currentTarget }) => {
        setState({ opens, isOpen: currentTarget.open });
        onToggle?.(currentTarget.open);
      }}
    >
      <summary>
        {title} {note !== undefined && <span className="q-dim">{note}</span>}
      </summary>
      {state.isOpen && <div className={classes.content}>{children}</div>}
    </details>
  );
}
