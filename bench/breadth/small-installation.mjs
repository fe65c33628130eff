// Gives a new installation two running clusters, and one object of each other kind that a route reads.
import { call, complete, create, createTenants, spread, untilBackedUp } from '../fleet/workload.mjs';

const WITH_WORKERS = `kind: Cluster
name: shop
kubernetes: { version: v1.36.3 }
talos: { version: v1.13.8 }
---
kind: ControlPlane
managed: { enabled: true, size: m, provider: default }
---
kind: Workers
name: general
machineClass: { name: small, size: 3 }
`;
const SHAPE = { cpus: 2, memoryBytes: 2 ** 32, diskBytes: 2 ** 35 };

/** No request makes these without an identity provider, a newer release or a tunnel. */
const INSERTED = `
  INSERT INTO role_bindings (id, tenant_id, issuer, "group", role, clusters, created_by, created_at, expires_at)
    SELECT gen_random_uuid(), tenant_id, 'corp', 'contractors', 'viewer', NULL, 'token:bench', now(), now() + interval '1 year'
    FROM clusters WHERE name = 'shop';
  INSERT INTO fleet_upgrades (id, tenant_id, talos_version, tenants, stages, soak_seconds, at_once, stop_after, reason, by, state,
                              started_at, ended_at)
    SELECT gen_random_uuid(), id, '1.13.8', '{}', '{100%}', 0, 10, 3, 'patch', 'token:bench', 'Succeeded', now(), now()
    FROM tenants WHERE name = 'platform';
  INSERT INTO fleet_upgrade_clusters (tenant_id, fleet_upgrade_id, position, cluster_id, name, state, ended_at)
    SELECT u.tenant_id, u.id, 0, c.id, 'tenant-0/shop', 'Done', now() FROM fleet_upgrades u, clusters c WHERE c.name = 'shop';
  INSERT INTO machine_links (id, tenant_id, machine_id, request_id, address, public_key, kernel_log)
    SELECT gen_random_uuid(), tenant_id, id, request_id, 'address-' || id, 'key-' || id, repeat(E'eth0: link is up\\n', 1000)
    FROM machines`;

/** @returns the tokens, and a value for each parameter of a path. A key with a slash is for one collection. */
export async function seed(stack) {
  const [tenant, neighbor] = await createTenants(stack, 2);
  const { operatorToken } = stack;
  const asTenant = (path, body) => call(stack, tenant.token, 'POST', `/${tenant.name}/${path}`, body);
  const first = async (table, where = 'true', column = 'id') =>
    (await stack.query(`SELECT ${column} AS value FROM ${table} WHERE ${where} LIMIT 1`))[0].value;

  const provider = await first('providers', 'hidden', 'name');
  await stack.addWorkerProvider('workers');
  const offered = {
    name: 'small',
    provider: 'workers',
    ...SHAPE,
    defaultQuota: 1_000,
    acceptSharedNetwork: true,
  };
  await call(stack, operatorToken, 'POST', '/../offered-classes', offered);
  await call(stack, operatorToken, 'POST', '/platform/providers', { name: 'spare' });
  const [original] = spread('original', 1, [tenant]);
  await create(stack, [original]);
  const { id: operation } = await asTenant('templates:sync', { template: WITH_WORKERS });
  await complete(stack, 'created', new Map([[operation, Date.now()]]));
  await untilBackedUp(stack, 2);

  await asTenant('providers', { name: 'own' });
  await asTenant('machine-classes', { name: 'own', provider: 'own', ...SHAPE });
  await asTenant('invitations', { name: 'ann', role: 'viewer', method: 'token' });
  await asTenant('webhooks', { name: 'chat', url: `${stack.url}/healthz`, enabled: false });
  await asTenant('webhooks/chat:test', {});
  await stack.query(INSERTED);

  const clusterId = await first('clusters', `name = 'shop'`);
  return {
    tenant,
    neighbor,
    operatorToken,
    original: original.name,
    values: {
      tenant: tenant.name,
      cluster: 'shop',
      clusterId,
      operation,
      machine: await first(
        'machines',
        `request_id IN (SELECT id FROM cluster_machines WHERE cluster_id = '${clusterId}' AND managed)`,
      ),
      upgrade: await first('fleet_upgrades'),
      binding: await first('role_bindings'),
      webhook: 'chat',
      tier: 'm',
      'fleet/providers/name': provider,
      'providers/name': 'own',
      'machine-classes/name': 'own',
      'tokens/name': 'bench',
    },
  };
}
