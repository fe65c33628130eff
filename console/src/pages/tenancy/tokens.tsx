import { useQuery } from '@tanstack/react-query';
import { api, type Schemas } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { tokensQuery } from '../../api/tenant';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { ListTable } from '../../ui/lists/listing';
import { Empty, Section } from '../../ui/page';
import { State } from '../../ui/state';
import { LastTime } from '../../ui/time';
import { ChangeRole } from '../access/change-role';
import { GRANT_CELLS } from '../access/grant';
import { NewToken } from './new-token';

type Token = Schemas['Token'];
const PATH = '/api/v1/tenants/{tenant}/tokens/{name}';

const isOver = ({ revokedAt, expiresAt }: Token): boolean =>
  revokedAt !== null || (expiresAt !== null && Date.parse(expiresAt) < Date.now());

export function Tokens({ tenant }: { tenant: string }) {
  const refused = useRefusals(tenant);
  const mayNotList = refused('token', 'list');
  const list = useQuery({ ...tokensQuery(tenant), enabled: mayNotList === undefined });
  const revoke = (name: string) => api.DELETE(PATH, { params: { path: { tenant, name } } });
  return (
    <Section title="Tokens" aside={<NewToken tenant={tenant} />}>
      {mayNotList !== undefined ? (
        <Empty title="You do not have permission to view tokens">{mayNotList}</Empty>
      ) : (
        <ListTable
          query={list}
          empty={<Empty title="No tokens yet" />}
          idOf={({ id }) => id}
          cells={{
            Name: ({ person, name }) => (
              <>
                {person ?? name}
                {person !== null && <span className="q-dim"> signed in</span>}
              </>
            ),
            ...GRANT_CELLS,
            'Last used': ({ lastUsedAt }) => <LastTime at={lastUsedAt} />,
            Expires: (token) => (
              <span className="q-dim">
                <End token={token} />
              </span>
            ),
          }}
          actions={(token) =>
            !isOver(token) && (
              <>
                {token.person === null && (
                  <ChangeRole
                    tenant={tenant}
                    name={token.name}
                    current={token}
                    refused={refused('token', 'update')}
                    change={(body) =>
                      api.PATCH(PATH, { params: { path: { tenant, name: token.name } }, body })
                    }
                  >
                    The token keeps its secret. Its browser sessions and talosconfigs end.
                  </ChangeRole>
                )}
                <ConfirmButton
                  look="row"
                  refused={refused('token', 'delete')}
                  title={`Revoke ${token.name}`}
                  label="Revoke"
                  isDanger
                  act={() => revoke(token.name)}
                >
                  <p>The token stops working immediately, including on open connections.</p>
                </ConfirmButton>
              </>
            )
          }
        />
      )}
    </Section>
  );
}

function End({ token }: { token: Token }) {
  if (token.revokedAt !== null) {
    return <State state="Revoked" tone="idle" />;
  }
  if (token.expiresAt === null) {
    return 'never';
  }
  return isOver(token) ? (
    <State state="Expired" tone="idle" />
  ) : (
    new Date(token.expiresAt).toLocaleDateString()
  );
}
