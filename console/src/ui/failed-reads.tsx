/** Names each failed read of the open page that no component shows, so that nothing is left out without a word. */
import { Button } from '@mantine/core';
import { notifyManager, useQueryClient, type Query } from '@tanstack/react-query';
import { useEffect, useReducer } from 'react';
import { asProblem } from '../api/problem';
import { Glyph } from './state';
import { isShown, onShownErrors } from './shown-errors';
import classes from './notice.module.css';

/** What has been deleted is missing for a reason that its own page gives. */
function isUnreported(query: Query): boolean {
  const { error } = query.state;
  if (error === null || !query.isActive() || isShown(error)) {
    return false;
  }
  const { subject, status } = asProblem(error);
  return subject !== undefined && status !== 404;
}

export function FailedReads() {
  const queries = useQueryClient();
  const cache = queries.getQueryCache();
  const [, update] = useReducer((count: number) => count + 1, 0);
  useEffect(() => cache.subscribe(notifyManager.batchCalls(update)), [cache]);
  useEffect(() => onShownErrors(update), []);
  const failed = cache.getAll().filter(isUnreported);
  const problems = failed.map(({ state }) => asProblem(state.error));
  const [first] = problems;
  if (first === undefined) {
    return null;
  }
  const subjects = [...new Set(problems.map(({ subject }) => subject))].join(', ');
  return (
    <div className={classes.notice} data-tone="bad" data-failed-reads role="alert">
      <Glyph tone="bad" size={18} />
      <div className={classes.text}>
        <strong>Could not load: {subjects}</strong>
        <p>{first.problem.title}. What depends on that is left out, or may be out of date.</p>
      </div>
      <Button
        variant="default"
        size="xs"
        onClick={() => void queries.refetchQueries({ predicate: isUnreported })}
      >
        Try again
      </Button>
    </div>
  );
}
