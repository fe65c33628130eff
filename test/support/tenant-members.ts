/** A tenant whose admins give and revoke access through the API. Logins skip the identity provider. */
import { CommandBus } from '@nestjs/cqrs';
import { CreateLogin } from '../../src/modules/identity/create-login.command';
import type { Granted } from '../../src/modules/identity/sign-in';
import { newId } from '../../src/platform/ids';
import type { Answered, TestApi } from './api';

type Method = Parameters<TestApi['send']>[0];

export interface Member {
  readonly token: string;
  /** `path` is relative to the tenant. */
  (method: Method, path: string, body?: object, headers?: Record<string, string>): Promise<Answered>;
}

export class TenantMembers {
  private constructor(
    private readonly api: TestApi,
    readonly name: string,
    readonly id: string,
    /** The first-admin link, which is still open. */
    readonly link: string,
    readonly operator: Member,
  ) {}

  static async create(api: TestApi, operatorToken: string): Promise<TenantMembers> {
    const name = `t-${newId().slice(-8)}`;
    const { body } = await api.send('POST', 'tenants', {
      token: operatorToken,
      body: { name, firstAdmin: { name: 'ann', method: 'token' } },
    });
    const { rows } = await api.sql.query('SELECT id FROM tenants WHERE name = $1', [name]);
    return new TenantMembers(api, name, rows[0].id, body.invitation.url, memberOf(api, name, operatorToken));
  }

  accept(link: string): Promise<Answered> {
    return this.api.send('POST', 'invitations:accept', { body: { code: link.split('=')[1] } });
  }

  /** Accepts an invitation for a token. */
  async join(link = this.link): Promise<Member> {
    return this.as((await this.accept(link)).body.token);
  }

  as(token: string): Member {
    return memberOf(this.api, this.name, token);
  }

  async createToken(creator: Member, name: string, role = 'admin'): Promise<Member> {
    const { status, body } = await creator('POST', 'tokens', { name, role });
    expect(status).toBe(201);
    return this.as(body.token);
  }

  async invite(creator: Member, name: string): Promise<string> {
    const { status, body } = await creator('POST', 'invitations', { name, role: 'admin', method: 'token' });
    expect(status).toBe(201);
    return body.url;
  }

  /** Stores a role of the issuer `corp`, and returns its ID. A group that starts with `user:` makes it personal. */
  async bind(
    group: string,
    role: string,
    person: { subject?: string; address?: string } = {},
  ): Promise<string> {
    const id = newId();
    await this.api.sql.query(
      `INSERT INTO role_bindings (id, tenant_id, issuer, "group", personal, role, subject, address, created_by, created_at)
       VALUES ($1, $2, 'corp', $3, $4, $5, $6, $7, 'token:ann', now())`,
      [id, this.id, group, group.startsWith('user:'), role, person.subject, person.address],
    );
    return id;
  }

  async logIn(
    subject: string,
    binding: string,
    person: Partial<Pick<Granted, 'groups' | 'address'>> = {},
  ): Promise<Member> {
    const granted = {
      id: newId(),
      tenantId: this.id,
      bindingIds: [binding],
      groups: [],
      subject,
      expiresAt: Infinity,
      ...person,
    };
    const { token } = await this.api.app.get(CommandBus).execute(new CreateLogin(granted, newId()));
    return this.as(token);
  }

  /** The names of the members whose token is still accepted. */
  async working(members: Readonly<Record<string, Member>>): Promise<string[]> {
    const names: string[] = [];
    for (const [name, { token }] of Object.entries(members)) {
      if ((await this.api.send('GET', 'whoami', { token })).status === 200) {
        names.push(name);
      }
    }
    return names;
  }
}

function memberOf(api: TestApi, tenant: string, token: string): Member {
  const send = (method: Method, path: string, body?: object, headers = {}): Promise<Answered> =>
    api.send(method, `tenants/${tenant}/${path}`, { token, body, headers });
  return Object.assign(send, { token });
}

interface Item {
  readonly action: string;
  readonly entry: { readonly kind: string; readonly name: string };
}

/** A revocation's items in all tenants, as `ACTION KIND NAME`. */
export const itemsOf = ({ body }: Answered): string[] =>
  (body.tenants as { items: Item[] }[])
    .flatMap(({ items }) => items.map(({ action, entry }) => `${action} ${entry.kind} ${entry.name}`))
    .sort();
