// 1,000 watch streams in 10 tenants, each with its own token, against raw SSE fan-out driven by NOTIFY.
// Throughput: a tenant commits its next change once all its streams have the last one, so no changes are merged.
// Latency: changes at a fixed rate, timed from sending the write until each stream receives it.
import http from 'node:http';
import { sleep } from './installation.mjs';
import { compare, reportRatio, withBaseline } from './load/compare.mjs';
import {
  copyCluster,
  copyName,
  createReadyCluster,
  createTenants,
  withInstallation,
} from './load/tenants.mjs';
import { percentile, progress, report } from './measure.mjs';

const CLUSTERS = 50;
const CHANGES_PER_SECOND = 50;
const TIMEOUT_MS = 120_000;
const UPDATE = `WITH changed AS (
  UPDATE clusters SET generation = $3, observed_generation = $3 WHERE tenant_id = $1 AND name = $2 RETURNING tenant_id, id, name)`;
const WRITE_OUTBOX = {
  name: 'outbox',
  text: `${UPDATE} INSERT INTO outbox (tenant_id, kind, object_id, change) SELECT tenant_id, 'Cluster', id, 'updated' FROM changed`,
};
const WRITE_NOTIFY = {
  name: 'notify',
  text: `${UPDATE} SELECT pg_notify('bench_changes', tenant_id || ' ' || name) FROM changed`,
};

/** @type {(url: string, token: string, onChange: (generation: number) => void) => Promise<http.ClientRequest>} */
function openStream(url, token, onChange) {
  return new Promise((resolve, reject) => {
    const request = http.get(
      url,
      { agent: false, headers: { authorization: `Bearer ${token}` } },
      (response) => {
        let rest = '';
        response.on('close', () =>
          reject(new Error(`The watch ended with status ${response.statusCode}: ${rest}`)),
        );
        response.setEncoding('latin1').on('data', (text) => {
          const frames = (rest + text).split('\n\n');
          rest = frames.pop();
          for (const frame of frames) {
            const generation = /"generation":(\d+)/.exec(frame)?.[1];
            if (generation !== undefined) onChange(Number(generation));
            else if (frame.includes('event: BOOKMARK')) resolve(request);
          }
        });
      },
    );
    request.on('error', reject);
  });
}

/** Opens a tenant's streams. `change` commits one change and resolves with each stream's latency. */
async function watchTenant(database, { id, tokens }, url, statement) {
  const pending = new Map();
  const streams = await Promise.all(
    tokens.map((token) => openStream(url, token, (generation) => pending.get(generation)?.())),
  );
  let latest = 1;
  const change = () =>
    new Promise((resolve, reject) => {
      const generation = ++latest;
      const start = performance.now();
      const latencies = [];
      const timer = setTimeout(
        () => reject(new Error(`Only ${latencies.length} of ${tokens.length} streams received a change.`)),
        TIMEOUT_MS,
      );
      pending.set(generation, () => {
        if (latencies.push(performance.now() - start) < tokens.length) return;
        clearTimeout(timer);
        pending.delete(generation);
        resolve(latencies);
      });
      database
        .query({ ...statement, values: [id, copyName(generation % CLUSTERS), generation] })
        .catch(reject);
    });
  return { change, streams };
}

/** No cluster changes twice, because a watch would merge the two changes. */
async function measureLatency({ calls }, changesPerTenant) {
  progress(`Committing ${CHANGES_PER_SECOND} changes per second`);
  const changes = Array.from({ length: calls.length * changesPerTenant }, (_, n) =>
    sleep((n * 1000) / CHANGES_PER_SECOND).then(calls[n % calls.length]),
  );
  const latencies = (await Promise.all(changes)).flat();
  return `${percentile(latencies, 0.5).toFixed(0)} / ${percentile(latencies, 0.99).toFixed(0)} ms`;
}

export const SMOKE = { tenantCount: 2, streamsEach: 2, changesPerTenant: 2, rounds: 1, roundMs: 50 };

export function run({
  tenantCount = 10,
  streamsEach = 100,
  changesPerTenant = CLUSTERS,
  rounds = 3,
  roundMs = 2000,
} = {}) {
  return withInstallation(async (installation, database) => {
    await createReadyCluster(installation);
    const tenants = await createTenants(database, tenantCount, streamsEach);
    for (const { name } of tenants) await copyCluster(database, name, CLUSTERS);
    const { allowedActions, refusedActions } = await installation.api('/clusters/demo-xs');
    const options = {
      systemUrl: installation.databaseUrl('quorate_system'),
      actions: { allowedActions, refusedActions },
    };
    const opened = [];
    const open = async ({ port, cpuSeconds }, pathOf, statement) => {
      progress(`Opening ${tenantCount * streamsEach} streams`);
      const calls = [];
      for (const tenant of tenants) {
        const { change, streams } = await watchTenant(
          database,
          tenant,
          `http://127.0.0.1:${port}${pathOf(tenant)}`,
          statement,
        );
        calls.push(change);
        opened.push(...streams);
      }
      return { calls, cpuSeconds };
    };
    return withBaseline('watch', options, async (baseline) => {
      const ours = await open(
        installation,
        ({ name }) => `/api/v1/tenants/${name}/watch?begin=now`,
        WRITE_OUTBOX,
      );
      const raw = await open(baseline, ({ id }) => `/${id}`, WRITE_NOTIFY);
      const what = `changes, each sent to ${streamsEach} of ${tenantCount * streamsEach} streams`;
      return [
        reportRatio(what, ...(await compare('Fan-out', [ours, raw], { rounds, roundMs })), 0.5),
        report(
          `commit to client at ${CHANGES_PER_SECOND} changes per second, p50 / p99`,
          await measureLatency(ours, changesPerTenant),
          `baseline ${await measureLatency(raw, changesPerTenant)}; target p99 500 ms`,
        ),
      ];
    }).finally(() => opened.forEach((stream) => stream.destroy()));
  });
}
