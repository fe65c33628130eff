import { UnstyledButton } from '@mantine/core';
import { useState } from 'react';
import { Fold } from '../../ui/fold';
import { DiscardDialog } from '../../ui/forms/dialog';
import { STARTERS, type Starter } from './starters';
import classes from './template.module.css';

interface ExamplesProps {
  /** The name of the example that the user chose, if any. */
  readonly chosen: string | undefined;
  readonly pressed: Starter | undefined;
  readonly isEdited: boolean;
  readonly choose: (starter: Starter) => void;
}

/** An example replaces the whole draft, so it asks first if that was edited. */
export function Examples({ chosen, pressed, isEdited, choose }: ExamplesProps) {
  const [asked, ask] = useState<Starter>();
  const take = (starter: Starter): void => {
    ask(undefined);
    choose(starter);
    scrollTo({ top: 0 });
  };
  return (
    <Fold title="Start from an example" note={chosen}>
      <div className={classes.starters} role="group" aria-label="Starter templates">
        {STARTERS.map((one) => (
          <UnstyledButton
            key={one.name}
            className={classes.starter}
            aria-pressed={one === pressed}
            onClick={() => (isEdited ? ask(one) : take(one))}
          >
            <strong>{one.name}</strong>
            <span>{one.about}</span>
            {one.first !== undefined && <span className="q-dim">Requires {one.first}</span>}
          </UnstyledButton>
        ))}
      </div>
      {asked !== undefined && (
        <DiscardDialog label="Use the example" keep={() => ask(undefined)} discard={() => take(asked)}>
          The example {asked.name} replaces everything that you have entered.
        </DiscardDialog>
      )}
    </Fold>
  );
}
