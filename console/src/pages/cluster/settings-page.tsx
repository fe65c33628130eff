import { NativeSelect } from '@mantine/core';
import { useState, type ReactNode } from 'react';
import { useNavigate } from 'react-router';
import { useAct } from '../../api/act';
import { answer, api } from '../../api/client';
import { ActionButton, refusalOf } from '../../ui/action-button';
import { Ask } from '../../ui/ask';
import { Section } from '../../ui/page';
import { useCluster, type ClusterContext } from './cluster-context';
import { PauseButton, ResumeButton } from './pause';
import classes from './settings.module.css';

export function SettingsPage() {
  const context = useCluster();
  return (
    <Section title="Danger zone">
      <Row
        title="Pause"
        text="Nothing is done to the cluster until it is resumed: for when you look into something yourself."
      >
        {context.found.pause === null ? (
          <PauseButton context={context} />
        ) : (
          <ResumeButton context={context} />
        )}
      </Row>
      <Row
        title="Certificate authorities"
        text="New ones take the place of those that the cluster has, without a pause: when a kubeconfig got into wrong hands."
      >
        <RotateButton context={context} />
      </Row>
      <Row
        title="Delete"
        text="All machines of the cluster go, workers first. Its backups are kept for thirty days, and a new cluster can begin from one."
      >
        <DeleteButton context={context} />
      </Row>
    </Section>
  );
}

function Row({ title, text, children }: { title: string; text: string; children: ReactNode }) {
  return (
    <div className={classes.row}>
      <div>
        <h3>{title}</h3>
        <p className="q-dim">{text}</p>
      </div>
      {children}
    </div>
  );
}

const GRACES = [
  { value: '0', label: 'none: whatever was made before breaks at once' },
  { value: '3600', label: 'an hour' },
  { value: '86400', label: 'a day' },
];

function RotateButton({ context: { tenant, cluster, found } }: { context: ClusterContext }) {
  const [isAsking, setAsking] = useState(false);
  const [grace, setGrace] = useState('0');
  const rotate = useAct(tenant, (reason: string) =>
    answer(
      api.POST('/api/v1/tenants/{tenant}/clusters/{cluster}:rotate-ca', {
        params: { path: { tenant, cluster } },
        body: { reason, graceSeconds: Number(grace) },
      }),
    ),
  );
  return (
    <>
      <ActionButton
        color="red"
        variant="outline"
        refused={refusalOf(found, 'rotate-ca')}
        onClick={() => setAsking(true)}
      >
        Replace…
      </ActionButton>
      {isAsking && (
        <Ask
          title={`New certificate authorities for ${cluster}`}
          label="Replace them"
          isDanger
          needsReason
          name={cluster}
          act={(reason) => rotate.mutateAsync(reason)}
          close={() => setAsking(false)}
        >
          <p>
            Every kubeconfig has to be fetched again. Quorate restarts the kube-system workloads after the
            switch; then restart your other pods that use the Kubernetes API.
          </p>
          <NativeSelect
            label="Grace period for kubeconfigs"
            data={GRACES}
            value={grace}
            onChange={(event) => setGrace(event.currentTarget.value)}
          />
        </Ask>
      )}
    </>
  );
}

function DeleteButton({ context: { tenant, cluster, found } }: { context: ClusterContext }) {
  const [isAsking, setAsking] = useState(false);
  const navigate = useNavigate();
  const remove = useAct(tenant, () =>
    answer(
      api.DELETE('/api/v1/tenants/{tenant}/clusters/{cluster}', { params: { path: { tenant, cluster } } }),
    ),
  );
  return (
    <>
      <ActionButton
        color="red"
        variant="outline"
        refused={refusalOf(found, 'delete')}
        onClick={() => setAsking(true)}
      >
        Delete…
      </ActionButton>
      {isAsking && (
        <Ask
          title={`Delete ${cluster}`}
          label="Delete the cluster"
          isDanger
          name={cluster}
          act={async () => {
            await remove.mutateAsync();
            await navigate(`/t/${tenant}/clusters/${cluster}`);
          }}
          close={() => setAsking(false)}
        >
          <p>The cluster and everything that runs in it is gone for good.</p>
        </Ask>
      )}
    </>
  );
}
