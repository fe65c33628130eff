/** Shows the error of an action that has no place of its own for it, even if its button is gone by then. */
import { useQueryClient } from '@tanstack/react-query';
import { useState, useEffect } from 'react';
import { SHOWS_ERROR } from '../api/mutation';
import { asProblem } from '../api/problem';
import { giveUp } from '../api/write-attempts';
import { Dialog } from '../ui/forms/dialog';
import { ProblemNotice } from '../ui/problem-notice';

export function FailedAction() {
  const mutations = useQueryClient().getMutationCache();
  const [failed, setFailed] = useState<{ error: Error; retry: () => void }>();
  useEffect(
    () =>
      mutations.subscribe((event) => {
        if (
          event.type === 'updated' &&
          event.action.type === 'error' &&
          event.mutation.meta !== SHOWS_ERROR
        ) {
          const { mutation } = event;
          const retry = (): void => {
            setFailed(undefined);
            // Another failure comes back here.
            mutation.execute(mutation.state.variables).catch(() => undefined);
          };
          setFailed({ error: event.action.error as Error, retry });
        }
      }),
    [mutations],
  );
  return failed === undefined ? null : (
    <Dialog
      title="The action failed"
      onClose={() => {
        giveUp(failed.error);
        setFailed(undefined);
      }}
    >
      <ProblemNotice
        error={failed.error}
        retry={asProblem(failed.error).doubt === 'once' ? failed.retry : undefined}
      />
    </Dialog>
  );
}
