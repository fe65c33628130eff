/** Shows a cluster's halts and overdue waits on each tab that can end them, with their remedies. */
import { useQuery } from '@tanstack/react-query';
import type { Schemas } from '../../api/client';
import { explainQuery } from '../../api/cluster';
import { isIncident } from '../../api/verdict';
import { Fold } from '../../ui/fold';
import { Known } from '../../ui/known';
import { AdviceNotice } from './advice-notice';
import { useCluster } from './cluster-context';
import { RemedyButton, type Remedy } from './remedy-button';

type Advice = Schemas['Advice'];
type Kind = Remedy['kind'];

interface Tab {
  readonly shows: (advice: Advice, cluster: Schemas['Cluster']) => boolean;
  /** The remedies for which the tab has its own controls. */
  readonly has: (remedy: Remedy) => boolean;
}

const offers = ({ remedies }: Advice, kind: Kind): boolean => remedies.some((one) => one.kind === kind);

const TABS = {
  // In an incident, the verdict says what to do about the machines.
  overview: { shows: (advice, { verdict }) => advice.retryable || !isIncident(verdict), has: () => false },
  machines: {
    shows: (advice, { name }) => advice.on !== name || offers(advice, 'unlock'),
    has: ({ kind, machine }) => kind === 'unlock' && machine === null,
  },
  config: { shows: (advice) => offers(advice, 'edit-template'), has: ({ kind }) => kind === 'edit-template' },
  upgrades: {
    shows: (advice) => advice.retryable || offers(advice, 'start-window') || offers(advice, 'unlock'),
    has: ({ kind }) => kind === 'choose-version' || kind === 'retry',
  },
} satisfies Record<string, Tab>;

/** Many machines can wait at once. */
const MOST_UNFOLDED = 3;

export function TenantAdvice({ tab }: { tab: keyof typeof TABS }) {
  return useCluster().found.attention === null ? null : <AdviceList tab={TABS[tab]} />;
}

function AdviceList({ tab: { shows, has } }: { tab: Tab }) {
  const { tenant, cluster, found } = useCluster();
  const notice = (advice: Advice) => (
    <AdviceNotice key={`${advice.on} ${advice.waitsFor}`} advice={advice} reader="tenant">
      {advice.remedies
        .filter((remedy) => !has(remedy))
        .map((remedy) => (
          <RemedyButton key={remedy.kind} {...remedy} />
        ))}
    </AdviceNotice>
  );
  return (
    <Known of={useQuery(explainQuery({ tenant, cluster }))} rows={1}>
      {({ advice }) => {
        // The cluster's frame shows a pause.
        const shown = advice
          .filter((one) => shows(one, found) && !offers(one, 'resume'))
          .toSorted((a, b) => Number(b.retryable) - Number(a.retryable));
        const folded = shown.slice(MOST_UNFOLDED);
        return (
          <>
            {shown.slice(0, MOST_UNFOLDED).map(notice)}
            {folded.length > 0 && <Fold title={`${folded.length} more`}>{folded.map(notice)}</Fold>}
          </>
        );
      }}
    </Known>
  );
}
