import { useState } from 'react';
import { useAct } from '../../api/act';
import { answer, api } from '../../api/client';
import { ActionButton, refusalOf } from '../../ui/action-button';
import { Ask } from '../../ui/ask';
import type { ClusterContext } from './cluster-context';

const PATH = '/api/v1/tenants/{tenant}/clusters/{cluster}';

export function ResumeButton({ context: { tenant, cluster, found } }: { context: ClusterContext }) {
  const resume = useAct(tenant, () =>
    answer(api.POST(`${PATH}:resume`, { params: { path: { tenant, cluster } } })),
  );
  return (
    <ActionButton
      size="xs"
      variant="default"
      loading={resume.isPending}
      refused={refusalOf(found, 'resume')}
      onClick={() => resume.mutate()}
    >
      Resume
    </ActionButton>
  );
}

export function PauseButton({ context: { tenant, cluster, found } }: { context: ClusterContext }) {
  const [isAsking, setAsking] = useState(false);
  const pause = useAct(tenant, (reason: string) =>
    answer(api.POST(`${PATH}:pause`, { params: { path: { tenant, cluster } }, body: { reason } })),
  );
  return (
    <>
      <ActionButton variant="default" refused={refusalOf(found, 'pause')} onClick={() => setAsking(true)}>
        Pause
      </ActionButton>
      {isAsking && (
        <Ask
          title={`Pause ${cluster}`}
          label="Pause"
          needsReason
          act={pause.mutateAsync}
          close={() => setAsking(false)}
        >
          <p>
            The cluster goes on running. Nothing is changed, upgraded, replaced or deleted until somebody
            resumes it; what a provider was asked for already still comes.
          </p>
        </Ask>
      )}
    </>
  );
}
