import { useQuery } from '@tanstack/react-query';
import { api, unwrap, type Schemas } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { sessionQuery } from '../../api/session';
import type { Role } from '../../ui/roles';
import { RevokeInvitation } from '../invitations/invitations';
import { ChangeRole } from './change-role';
import { EndAccess } from './end-access';

const BINDING = '/api/v1/tenants/{tenant}/role-bindings/{binding}';
const TOKEN = '/api/v1/tenants/{tenant}/tokens/{name}';
const header = { Prefer: 'return=representation' };

interface EntryActionsProps {
  readonly entry: Schemas['AccessEntry'];
  readonly onRemoval: (removal: Schemas['Removal'] | undefined) => void;
}

/** Join tokens and support sessions end on their own pages. */
export function EntryActions(props: EntryActionsProps) {
  const { kind, tenant, id } = props.entry;
  if (kind === 'invitation') {
    return <RevokeInvitation tenant={tenant} invitation={id} />;
  }
  if (kind === 'group' || kind === 'person') {
    return <BindingActions {...props} />;
  }
  return (kind === 'token' || kind === 'login') && <TokenActions {...props} />;
}

function BindingActions({
  entry: { tenant, kind, id, name, role, clusters, preview },
  onRemoval,
}: EntryActionsProps) {
  const refused = useRefusals(tenant);
  const path = { tenant, binding: id };
  return (
    <>
      <ChangeRole
        tenant={tenant}
        name={name}
        current={{ role: role as Role, clusters, preview }}
        refused={refused('role-binding', 'update')}
        change={(body) => api.PATCH(BINDING, { params: { path }, body })}
      >
        The users who have their role from here get the new one at once, and their kubeconfigs and
        talosconfigs end. A demotion also ends their open invitations.
      </ChangeRole>
      {kind === 'group' && (
        <EndAccess
          tenant={tenant}
          refused={refused('role-binding', 'delete')}
          title={`Remove ${name}`}
          label="Remove"
          send={(query) => unwrap(api.DELETE(BINDING, { params: { path, header, query } }))}
          onRemoval={onRemoval}
        >
          Users who have their role from this group are signed out. Their kubeconfigs, open connections and
          invitations end. The tokens that they created keep working, and are listed afterwards.
        </EndAccess>
      )}
    </>
  );
}

function TokenActions({
  entry: { tenant, kind, id, name, role, clusters, preview },
  onRemoval,
}: EntryActionsProps) {
  const refused = useRefusals(tenant);
  const path = { tenant, name: id };
  const caller = useQuery(sessionQuery).data?.principal;
  const isInUse = kind === 'token' && caller?.tenant === tenant && caller.name === name;
  return (
    <>
      {kind === 'token' && (
        <ChangeRole
          tenant={tenant}
          name={name}
          current={{ role: role as Role, clusters, preview }}
          refused={refused('token', 'update')}
          change={(body) => api.PATCH(TOKEN, { params: { path }, body })}
        >
          The token keeps its secret. Its browser sessions, kubeconfigs and talosconfigs end, and after a
          demotion its open invitations.
        </ChangeRole>
      )}
      <EndAccess
        tenant={tenant}
        refused={refused('token', 'delete')}
        title={kind === 'token' ? `Revoke ${name}` : `Revoke a login of ${name}`}
        label="Revoke"
        send={(query) => unwrap(api.DELETE(TOKEN, { params: { path, header, query } }))}
        onRemoval={onRemoval}
      >
        {isInUse && <strong>You are signed in with this token. </strong>}
        It stops working within five seconds, with its kubeconfigs, talosconfigs and open connections. Its
        owner’s open invitations end too. The tokens that they created keep working, and are listed
        afterwards.
      </EndAccess>
    </>
  );
}
