// Creates, upgrades and deletes three-machine clusters through the API. Progress is read from the database, so that
// polling does not load the servers.
import { setTimeout as sleep } from 'node:timers/promises';
import { progress } from '../measure.mjs';

const CLIENTS = 8;
const POLL_MS = 500;
const PROGRESS_MS = 10_000;
const LIMIT_MS = 120 * 60_000;
const SMALL_LIMIT_MS = 5 * 60_000;
export const MACHINES_PER_CLUSTER = 3;

/** @typedef {{ name: string, token: string }} Tenant */
/** @typedef {{ name: string, tenant: Tenant, index?: number, backupInterval?: string }} Cluster */

/** Clusters are spread over the sites. @type {(stack: object, cluster: Cluster) => string} */
const template = ({ sites }, { name, index = 0, backupInterval }) => `kind: Cluster
name: ${name}
kubernetes: { version: v1.36.3 }
talos: { version: v1.13.8 }
${backupInterval ? `features: { backupConfiguration: { interval: ${backupInterval} } }` : ''}
---
kind: ControlPlane
managed: { enabled: true, size: m, provider: ${sites[index % sites.length]} }
`;

/** @type {(stack: object, token: string, method: string, path: string, body?: object) => Promise<object>} */
export async function call({ url }, token, method, path, body) {
  const headers = { authorization: `Bearer ${token}`, ...(body && { 'content-type': 'application/json' }) };
  const answer = await fetch(`${url}/api/v1/tenants${path}`, { method, headers, body: JSON.stringify(body) });
  if (!answer.ok) throw new Error(`${method} ${path}: ${answer.status} ${await answer.text()}`);
  return answer.json();
}

/** @type {(stack: object, count: number) => Promise<Tenant[]>} */
export async function createTenants(stack, count) {
  const tenants = [];
  for (let index = 0; index < count; index += 1) {
    const name = `tenant-${index}`;
    await call(stack, stack.operatorToken, 'POST', '', { name });
    const { token } = await call(stack, stack.operatorToken, 'POST', `/${name}/tokens`, {
      name: 'bench',
      role: 'admin',
    });
    tenants.push({ name, token });
  }
  return tenants;
}

/** @type {(prefix: string, count: number, tenants: Tenant[], backupInterval?: string) => Cluster[]} */
export const spread = (prefix, count, tenants, backupInterval) =>
  Array.from({ length: count }, (_, index) => ({
    name: `${prefix}-${index}`,
    index,
    tenant: tenants[index % tenants.length],
    backupInterval,
  }));

/** Starts one operation for each cluster. @returns {Promise<Map<string, number>>} when each was requested, by ID */
async function request(stack, clusters, toRequest) {
  const queue = clusters.values();
  const started = new Map();
  const client = async () => {
    for (const cluster of queue) {
      const { tenant } = cluster;
      const [method, path, body] = toRequest(cluster, stack);
      const at = Date.now();
      started.set((await call(stack, tenant.token, method, `/${tenant.name}${path}`, body)).id, at);
    }
  };
  await Promise.all(Array.from({ length: CLIENTS }, client));
  return started;
}

/** @returns {Promise<number[]>} milliseconds from each request until its operation succeeded */
export async function complete(stack, verb, pending) {
  const total = pending.size;
  const took = [];
  let reportedAt = Date.now();
  for (const end = Date.now() + (total > 10 ? LIMIT_MS : SMALL_LIMIT_MS); pending.size > 0;) {
    await sleep(POLL_MS);
    stack.processes.assertRunning();
    if (Date.now() > end) throw new Error(`timed out with ${took.length} of ${total} clusters ${verb}`);
    const finished =
      'SELECT id, state, message, finished_at FROM operations WHERE id = ANY($1) AND finished_at IS NOT NULL';
    for (const { id, state, message, finished_at: at } of await stack.query(finished, [
      [...pending.keys()],
    ])) {
      if (state !== 'Succeeded') throw new Error(`a cluster was not ${verb}: ${message}`);
      took.push(at.getTime() - pending.get(id));
      pending.delete(id);
    }
    if (Date.now() - reportedAt >= PROGRESS_MS) {
      reportedAt = Date.now();
      progress(`${took.length} of ${total} clusters ${verb}`);
    }
  }
  return took;
}

/** @returns {(stack: object, clusters: Cluster[]) => Promise<number[]>} */
const operation = (verb, toRequest) => async (stack, clusters) =>
  complete(stack, verb, await request(stack, clusters, toRequest));

export const create = operation('created', (cluster, stack) => [
  'POST',
  '/templates:sync',
  { template: template(stack, cluster) },
]);
/** @returns {Promise<number>} milliseconds until the response */
export async function timeSync(stack, cluster) {
  const { tenant } = cluster;
  const start = performance.now();
  await call(stack, tenant.token, 'POST', `/${tenant.name}/templates:sync`, {
    template: template(stack, cluster),
  });
  return performance.now() - start;
}

/** @type {(stack: object, cluster: Cluster) => Promise<object>} */
export const issueKubeconfig = (stack, { name, tenant }) =>
  call(stack, tenant.token, 'POST', `/${tenant.name}/clusters/${name}/kubeconfig`, {});

export const upgrade = operation('upgraded', ({ name }) => [
  'POST',
  `/clusters/${name}/upgrade:start`,
  { talosVersion: 'v1.13.9' },
]);
export const destroy = operation('deleted', ({ name }) => ['DELETE', `/clusters/${name}`]);

/** Waits for each cluster's first backup. @type {(stack: object, count: number) => Promise<void>} */
export async function untilBackedUp(stack, count) {
  for (const end = Date.now() + 600_000; Date.now() < end; await sleep(POLL_MS)) {
    const [{ n }] = await stack.query('SELECT count(DISTINCT cluster_id)::int AS n FROM etcd_backups');
    if (n === count) return;
  }
  throw new Error('Not every cluster has a backup after 10 minutes.');
}

/** @returns {Promise<object>} how much each of the stack's counters grew during `work`, and its `result` */
export async function measured(stack, work) {
  const before = await stack.counters();
  const result = await work();
  const grown = Object.entries(await stack.counters()).map(([name, value]) => [name, value - before[name]]);
  return { ...Object.fromEntries(grown), result };
}
