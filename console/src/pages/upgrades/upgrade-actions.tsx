import { api } from '../../api/client';
import { ActionButton, refusalOf, RequestButton } from '../../ui/forms/action-button';
import { ConfirmDialog } from '../../ui/forms/confirm-dialog';
import { useCluster } from '../clusters/cluster-context';
import { RetryButton } from './retry-button';
import classes from '../../ui/page.module.css';

const PATH = '/api/v1/tenants/{tenant}/clusters/{cluster}/upgrade';
const ASKED = {
  pause: {
    title: 'Pause rollout',
    label: 'Pause',
    text: 'The current machine finishes. The others wait until you resume.',
  },
  abort: {
    title: 'Abort rollout',
    label: 'Abort',
    text: 'The current machine finishes. The others stay as they are. A Talos image that awaits its reboot is undone with a reboot.',
  },
} as const;

export type Hold = keyof typeof ASKED;

/** The dialog stays open with a notice if the upgrade ends before the user confirms. */
export function HoldUpgrade({ verb, isOver, close }: { verb: Hold; isOver: boolean; close: () => void }) {
  const { tenant, cluster } = useCluster();
  const { title, label, text } = ASKED[verb];
  return (
    <ConfirmDialog
      title={title}
      label={label}
      isDanger={verb === 'abort'}
      needsReason
      act={({ reason }) =>
        api.POST(`${PATH}:${verb}`, { params: { path: { tenant, cluster } }, body: { reason } })
      }
      close={close}
      instead={isOver ? `The upgrade has already ended. There is nothing to ${verb}.` : undefined}
    >
      <p>{text}</p>
    </ConfirmDialog>
  );
}

interface ActionsProps {
  readonly isPaused: boolean;
  /** An upgrade has an open operation. One of Kubernetes can run after that of Talos has stopped. */
  readonly isRunning: boolean;
  readonly ask: (verb: Hold) => void;
}

export function UpgradeActions({ isPaused, isRunning, ask }: ActionsProps) {
  const { tenant, cluster, found } = useCluster();
  const params = { path: { tenant, cluster } };
  const mayRetry = refusalOf(found, 'retry-upgrade') === undefined;
  const isWithdrawn = found.refusedActions.some(({ code }) => code === 'TALOS_WITHDRAWN');
  return (
    <div className={classes.actions}>
      {mayRetry && <RetryButton refused={undefined} />}
      {(isRunning || !(mayRetry || isWithdrawn)) && (
        <>
          {isPaused ? (
            <RequestButton
              refused={refusalOf(found, 'resume-upgrade')}
              act={() => api.POST(`${PATH}:resume`, { params })}
            >
              Resume
            </RequestButton>
          ) : (
            <ActionButton
              look="plain"
              refused={refusalOf(found, 'pause-upgrade')}
              aria-haspopup="dialog"
              onClick={() => ask('pause')}
            >
              Pause…
            </ActionButton>
          )}
          <ActionButton
            look="danger"
            refused={refusalOf(found, 'abort-upgrade')}
            aria-haspopup="dialog"
            onClick={() => ask('abort')}
          >
            Abort…
          </ActionButton>
        </>
      )}
    </div>
  );
}
