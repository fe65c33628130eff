import { NativeSelect } from '@mantine/core';
import { EXPIRY_BLOCKER_TEXTS } from '../../../../src/domain/shared/cluster-expiry';
import { api } from '../../api/client';
import { refusalOf } from '../../ui/forms/action-button';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { Notice } from '../../ui/notice';
import { Moment, useTimeUntil } from '../../ui/time';
import type { ClusterContext } from './cluster-context';

const EXTENSIONS = [
  { value: '3600', label: '1 hour' },
  { value: '14400', label: '4 hours' },
  { value: '86400', label: '1 day' },
  { value: '604800', label: '7 days' },
  { value: '2592000', label: '30 days' },
];

const ExtendButton = ({ context: { tenant, cluster, found } }: { context: ClusterContext }) => (
  <ConfirmButton
    look="section"
    refused={refusalOf(found, 'extend')}
    title={`Extend the lifetime of ${cluster}`}
    label="Extend"
    initial={{ ttlSeconds: '86400' }}
    act={({ values }) =>
      api.POST('/api/v1/tenants/{tenant}/clusters/{cluster}:extend', {
        params: { path: { tenant, cluster } },
        body: { ttlSeconds: Number(values.ttlSeconds) },
      })
    }
  >
    {({ field }) => (
      <NativeSelect
        label="Keep it from now for at least"
        description="The template stays as it is. To remove the lifetime, edit it in the settings."
        data={EXTENSIONS}
        {...field('ttlSeconds')}
      />
    )}
  </ConfirmButton>
);

export const ExpiresIn = ({ at }: { at: string }) => `Expires in ${useTimeUntil(at)}`;

/** Nothing for a cluster without a lifetime. */
export function LifetimeNotice({ context }: { context: ClusterContext }) {
  const { expiresAt, expiryBlocker, deleteRequestedAt } = context.found;
  if (expiresAt === null || deleteRequestedAt !== null) {
    return null;
  }
  return (
    <Notice tone="warn" action={<ExtendButton context={context} />}>
      <strong>{expiryBlocker === null ? <ExpiresIn at={expiresAt} /> : 'The lifetime has ended'}</strong>
      {expiryBlocker === null ? (
        <p>
          The cluster is deleted with all its machines at <Moment at={expiresAt} />.
        </p>
      ) : (
        <p>
          The cluster is not deleted, because {EXPIRY_BLOCKER_TEXTS[expiryBlocker]}. A new notice begins when
          that changes.
        </p>
      )}
    </Notice>
  );
}
