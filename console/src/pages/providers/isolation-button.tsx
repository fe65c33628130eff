import { NativeSelect } from '@mantine/core';
import { api, type Schemas } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { PLATFORM } from '../../api/platform';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';

type Provider = Schemas['ProviderDetails'];

export const IsolationButton = ({ provider: { name, isolation } }: { provider: Provider }) => (
  <ConfirmButton
    look="section"
    text="Set isolation…"
    refused={useRefusals(PLATFORM)('provider', 'set-isolation')}
    title={`Isolation of ${name}`}
    label="Set"
    initial={{ isolation: isolation ?? 'strict' }}
    act={({ values }) =>
      api.POST('/api/v1/tenants/{tenant}/providers/{name}:set-isolation', {
        params: { path: { tenant: PLATFORM, name } },
        body: values,
      })
    }
  >
    {({ field }) => (
      <>
        <NativeSelect label="Isolation" data={['strict', 'permissive']} {...field('isolation')} />
        <p>
          On Proxmox, strict isolation cuts running machines off from private networks within a minute, so
          first list your mirrors in <code>PROXMOX_EGRESS_CIDRS</code>. It also stops overcommitting the
          storage of control planes. On KubeVirt, new machines get <code>Filesystem</code> volumes.
        </p>
      </>
    )}
  </ConfirmButton>
);
