/** An inline API error with its cause, fix and request ID. */
import { Button } from '@mantine/core';
import { createContext, use } from 'react';
import { helpOf } from '../api/console-help';
import { asProblem, fieldOf, fileOf, type Violation, isRefusal } from '../api/problem';
import { CopyText } from './copy';
import { labelOfPath } from './field-labels';
import { labelOfField } from './format';
import { useShowsError } from './shown-errors';
import { Glyph } from './state';
import { TimedText } from './time';
import classes from './notice.module.css';

/** The server words a field's error as the rest of a sentence. */
export const fieldSentence = (label: string, { reason }: Violation): string =>
  `${label}${/^[a-z]/.test(reason) ? '' : ':'} ${reason}.`;

const DOUBTS = {
  once: 'The change may have taken effect. You can send it again, because it is not carried out twice.',
  unguarded: 'The change may have taken effect. Check that before you send it again.',
};

interface ProblemNoticeProps {
  readonly error: unknown;
  readonly retry?: (() => unknown) | undefined;
  /** The data of an earlier read is still shown. */
  readonly isStale?: boolean;
}

export function ProblemNotice({ error, retry, isStale = false }: ProblemNoticeProps) {
  const { problem, violations, doubt } = asProblem(error);
  useShowsError(error);
  if (problem.code === 'REQUEST_INVALID' && violations.length > 0 && violations.every(fieldOf)) {
    return (
      <div className={classes.notice} data-tone="bad" role="alert">
        <Glyph tone="bad" size={18} />
        <div className={classes.text}>
          {violations.map((violation, index) => (
            <p key={index}>{fieldSentence(labelOfField(fieldOf(violation) ?? ''), violation)}</p>
          ))}
        </div>
      </div>
    );
  }
  return (
    <div className={classes.notice} data-tone="bad" role="alert">
      <Glyph tone="bad" size={18} />
      <div className={classes.text}>
        <strong>{problem.title}</strong>
        {problem.detail !== undefined && problem.detail !== problem.title && (
          <p>
            <TimedText text={problem.detail} />
          </p>
        )}
        <Violations violations={violations} />
        {helpOf(problem) !== '' && <p>{helpOf(problem)}</p>}
        {doubt !== undefined && <p>{DOUBTS[doubt]}</p>}
        {isStale && <p>What is shown below may be out of date.</p>}
        {problem.requestId !== undefined && (
          <p className={classes.small}>
            <code>{problem.code}</code> · request <CopyText text={problem.requestId} />
          </p>
        )}
      </div>
      {retry !== undefined && !isRefusal(error) && (
        <Button variant="default" size="xs" onClick={() => void retry()}>
          Try again
        </Button>
      )}
    </div>
  );
}

/** True where a form writes the template, so that its user knows none of its lines. */
export const HidesTemplate = createContext(false);

function Place({ violation }: { violation: Violation }) {
  const { line, path } = violation;
  const hasLine = !use(HidesTemplate) && line !== undefined;
  const label = hasLine ? undefined : labelOfPath(path);
  if (label !== undefined) {
    return <strong>{label}: </strong>;
  }
  return (
    <>
      {hasLine && (
        <span className="q-dim">
          {fileOf(violation)} line {line}{' '}
        </span>
      )}
      {path !== '' && <code className="q-code">{path} </code>}
    </>
  );
}

export function Violations({ violations }: { violations: readonly Violation[] }) {
  return violations.length === 0 ? null : (
    <ul className={classes.violations}>
      {violations.map((violation, index) => (
        <li key={index}>
          <Place violation={violation} />
          <TimedText text={violation.reason} />
          {violation.remedy !== '' && (
            <span className={classes.remedy}>
              <TimedText text={violation.remedy} />
            </span>
          )}
        </li>
      ))}
    </ul>
  );
}
