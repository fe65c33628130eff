/** Says of each halted rollout who must act, and how. */
import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import type { Schemas } from '../../api/client';
import { explainQuery } from '../../api/cluster';
import { Notice } from '../../ui/notice';
import { useCluster } from './cluster-context';

type Advice = Schemas['Advice'];

const TITLES: Readonly<Record<Advice['actor'], string>> = {
  platform: 'The platform must resolve this halt',
  tenant: 'The tenant must resolve this halt',
  nobody: 'The rollout is halted',
};

const FOR_TENANT = {
  ...TITLES,
  platform: 'The platform will resolve this halt',
  tenant: 'This halt needs your action',
};

export function HaltNotices({
  advice,
  reader,
  action: button,
}: {
  advice: readonly Advice[];
  reader: 'tenant' | 'operator';
  action?: ReactNode;
}) {
  return advice
    .filter(({ retryable }) => retryable)
    .map(({ on, waitsFor, message, actor, action, command }) => (
      <div key={`${on} ${waitsFor}`} role="group" aria-label="Halted rollout">
        <Notice tone="warn" action={actor === 'platform' && button}>
          <strong>{(reader === 'tenant' ? FOR_TENANT : TITLES)[actor]}</strong>
          <p>
            {on}: {message}
          </p>
          <p className="q-dim">
            {action.replace(command ?? '', '')}
            {command !== null && <code>{command}</code>}
          </p>
        </Notice>
      </div>
    ));
}

export function TenantHalts() {
  const { tenant, cluster } = useCluster();
  const { data } = useQuery(explainQuery({ tenant, cluster }));
  return data && <HaltNotices advice={data.advice} reader="tenant" />;
}
