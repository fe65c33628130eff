import { UnstyledButton } from '@mantine/core';
import { useState } from 'react';
import type { Schemas } from '../../api/client';
import { displayLabel } from '../../ui/format';
import { Section } from '../../ui/page';
import { Glyph, toneOf } from '../../ui/state';
import { Age, TimedText } from '../../ui/time';
import { isFirstBackupDue } from '../backups/last-backup';
import classes from './cluster.module.css';

type Condition = Schemas['Condition'];

const STATUSES = { True: 'met', False: 'not met', Unknown: 'unknown' } as const;

/** Whether the condition was not probed yet, which is normal for a new cluster. */
const isEarly = ({ reason }: Condition): boolean => reason === 'NotSeenYet';

export const isFailing = (condition: Condition): boolean =>
  condition.status !== 'True' && !isEarly(condition);

/** While a cluster is being created, these only repeat the steps of the creation. */
export const repeatsStep = ({ status, reason }: Condition): boolean =>
  status !== 'True' && /^(WaitingFor|Bootstrapping$|NotBootstrapped$)/.test(reason);

/** Shows failing conditions and collapses the rest. */
export function Conditions({
  conditions,
  isExpanded = false,
  isChanging = false,
  isFolded = false,
  isCreating = false,
}: {
  isCreating?: boolean;
  /** Also hides the failing conditions, because the verdict sums them up. */
  isFolded?: boolean;
  /** The cluster is being created or changed on request, so that workers are expected to be missing. */
  isChanging?: boolean;
  conditions: readonly Condition[];
  isExpanded?: boolean;
}) {
  const [isOpen, setOpen] = useState(isExpanded);
  const held = conditions.filter(({ status }) => status === 'True');
  const early = conditions.filter((one) => isEarly(one) || (isCreating && repeatsStep(one)));
  const troubled = conditions.filter((one) => isFailing(one) && !early.includes(one));
  const isExpected = (condition: Condition): boolean =>
    isFirstBackupDue(condition) || (isChanging && condition.reason === 'WaitingForWorkers');
  const shown = isOpen ? [...troubled, ...early, ...held] : isFolded ? [] : troubled;
  return (
    <Section title="Conditions">
      <ul className={classes.list}>
        {shown.map((condition) => (
          <li key={condition.type}>
            <Glyph tone={isExpected(condition) ? 'busy' : toneOf(condition.status)} />
            <div className={classes.description}>
              <strong>
                {displayLabel(condition.type)}
                <span className="q-hidden">: {STATUSES[condition.status]}</span>
              </strong>
              <span className="q-dim">
                <TimedText text={condition.message} />
              </span>
            </div>
            <span className="q-dim">
              <Age at={condition.lastTransitionTime} />
            </span>
          </li>
        ))}
      </ul>
      {held.length + early.length > 0 && (
        <UnstyledButton className={classes.more} aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          {isOpen
            ? isFolded
              ? 'Hide conditions'
              : 'Show only failing conditions'
            : `${held.length} of ${conditions.length} conditions met${early.length === 0 ? '' : `, ${early.length} pending`}. Show all`}
        </UnstyledButton>
      )}
    </Section>
  );
}
