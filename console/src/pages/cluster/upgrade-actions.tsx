import { useAct } from '../../api/act';
import { answer, api } from '../../api/client';
import { ActionButton, refusalOf } from '../../ui/action-button';
import { Ask } from '../../ui/ask';
import { ProblemNotice } from '../../ui/problem-notice';
import { useCluster } from './cluster-context';
import classes from '../../ui/page.module.css';

const PATH = '/api/v1/tenants/{tenant}/clusters/{cluster}/upgrade';
const ASKED = {
  pause: {
    title: 'Pause the upgrade',
    label: 'Pause',
    text: 'The machine that is being upgraded finishes. No other begins until somebody resumes it.',
  },
  abort: {
    title: 'Abort the upgrade',
    label: 'Abort',
    text: 'The machine that is being upgraded finishes. The others stay on their version, and no machine goes back.',
  },
} as const;

export type Hold = keyof typeof ASKED;

/** Stays when the upgrade ends meanwhile, and says so: a dialog that vanishes leaves people wondering what they did. */
export function HoldUpgrade({ verb, isOver, close }: { verb: Hold; isOver: boolean; close: () => void }) {
  const { tenant, cluster } = useCluster();
  const hold = useAct(tenant, (reason: string) =>
    answer(api.POST(`${PATH}:${verb}`, { params: { path: { tenant, cluster } }, body: { reason } })),
  );
  const { title, label, text } = ASKED[verb];
  return (
    <Ask
      title={title}
      label={label}
      isDanger={verb === 'abort'}
      needsReason
      act={hold.mutateAsync}
      close={close}
      isOver={isOver ? `The upgrade has ended meanwhile: there is nothing left to ${verb}.` : undefined}
    >
      <p>{text}</p>
    </Ask>
  );
}

export function UpgradeActions({ isPaused, ask }: { isPaused: boolean; ask: (verb: Hold) => void }) {
  const { tenant, cluster, found } = useCluster();
  const params = { path: { tenant, cluster } };
  const goOn = useAct(tenant, (verb: 'resume' | 'retry') =>
    answer<unknown>(
      verb === 'resume' ? api.POST(`${PATH}:resume`, { params }) : api.POST(`${PATH}:retry`, { params }),
    ),
  );
  const may = (action: string): boolean => refusalOf(found, action) === undefined;
  const isHeld = may('retry-upgrade');
  return (
    <>
      <div className={classes.actions}>
        {isHeld ? (
          <ActionButton refused={undefined} loading={goOn.isPending} onClick={() => goOn.mutate('retry')}>
            Try again
          </ActionButton>
        ) : (
          <>
            {isPaused ? (
              <ActionButton
                refused={refusalOf(found, 'resume-upgrade')}
                loading={goOn.isPending}
                onClick={() => goOn.mutate('resume')}
              >
                Resume
              </ActionButton>
            ) : (
              <ActionButton
                variant="default"
                refused={refusalOf(found, 'pause-upgrade')}
                onClick={() => ask('pause')}
              >
                Pause…
              </ActionButton>
            )}
            <ActionButton
              variant="outline"
              color="red"
              refused={refusalOf(found, 'abort-upgrade')}
              onClick={() => ask('abort')}
            >
              Abort…
            </ActionButton>
          </>
        )}
      </div>
      {goOn.error !== null && <ProblemNotice error={goOn.error} />}
    </>
  );
}
