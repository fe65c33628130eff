/** The actions that change a tenant's state. */
import { api, unwrap, type Schemas } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { RequestButton } from '../../ui/forms/action-button';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';

const PATH = '/api/v1/tenants/{tenant}';

export function TenantActions({ tenant: { name, suspension } }: { tenant: Schemas['Tenant'] }) {
  const refused = useRefusals(name);
  const params = { path: { tenant: name } };
  // A deleted tenant refuses most reads, so the page loads again without them.
  const remove = (): Promise<void> => unwrap(api.DELETE(PATH, { params })).then(() => location.reload());
  return (
    <>
      {suspension === null ? (
        <ConfirmButton
          look="plain"
          refused={refused('tenant', 'suspend')}
          title={`Suspend ${name}`}
          label="Suspend"
          isDanger
          needsReason
          act={({ reason }) => api.POST(`${PATH}:suspend`, { params, body: { reason } })}
        >
          <p>
            Its members can change nothing and get no new credentials. Its clusters keep running, and are
            repaired and backed up.
          </p>
        </ConfirmButton>
      ) : (
        <RequestButton
          look="plain"
          refused={refused('tenant', 'resume')}
          act={() => api.POST(`${PATH}:resume`, { params })}
        >
          Resume
        </RequestButton>
      )}
      <ConfirmButton
        look="plain"
        text="Delete…"
        refused={refused('tenant', 'delete')}
        title={`Delete ${name}`}
        label="Delete tenant"
        isDanger
        name={name}
        act={remove}
      >
        <p>
          The tenant must have no clusters. All its credentials are revoked. Its audit log and usage records
          stay, so its name cannot be used again.
        </p>
      </ConfirmButton>
    </>
  );
}
