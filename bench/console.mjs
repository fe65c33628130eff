// B12: the console of a tenant with 2,000 clusters, 50 of which change each second. All but one are rows that nobody works
// on; what the browser reads, watches and draws of them is the same.
import { readFileSync } from 'node:fs';
import path from 'node:path';
import pg from 'pg';
import { launch, measureSpeed, signIn } from './console-page.mjs';
import { sleep, startInstallation } from './installation.mjs';
import { median, report } from './measure.mjs';

const CLUSTERS = 2000;
const CHANGES_PER_SECOND = 50;
const WATCHED_MS = 20_000;
/** CPU throttling that does not depend on the speed of this processor. */
const SLOWER = 4;
const VISITORS = 7;
/** As `measureSpeed` has them: what Chromium's tools take for a phone of the middle, four times slower than a desktop, and of the lowest class. */
const DEVICES = { 'mid-range': 1000, slowest: 264 };

/** Copies of a cluster that is Ready, paused so that a pass which finds one leaves it alone. */
const COPIES = {
  id: 'gen_random_uuid()',
  name: `'fleet-' || lpad(i::text, 4, '0')`,
  endpoint_host: `'fleet-' || i || '.example.internal'`,
  pause: `'{"by":"token:bench","at":"2026-01-01T00:00:00.000Z","reason":"made to be counted"}'::jsonb`,
  spec: `jsonb_set(spec, '{name}', to_jsonb('fleet-' || lpad(i::text, 4, '0')))`,
};

async function seed(installation, database) {
  const { api } = installation;
  const body = JSON.stringify({
    template: readFileSync(path.join(import.meta.dirname, '../templates/managed-xs.yaml'), 'utf8'),
  });
  await api('/templates:sync', { method: 'POST', body });
  for (const end = Date.now() + 120_000; ; await sleep(300)) {
    if ((await api('/clusters')).items[0]?.state === 'Ready') break;
    if (Date.now() > end) throw new Error('the first cluster does not become Ready');
  }
  const { rows } = await database.query(
    `SELECT column_name AS name FROM information_schema.columns WHERE table_schema = 'public' AND table_name = 'clusters'`,
  );
  const names = rows.map(({ name }) => name);
  await database.query(
    `INSERT INTO clusters (${names.join(', ')}) SELECT ${names.map((name) => COPIES[name] ?? name).join(', ')}
     FROM clusters, generate_series(1, $1) AS i WHERE name = 'demo-xs'`,
    [CLUSTERS - 1],
  );
  // They have no machines, for which each would be looked at again every minute: as if somebody else were at it all the while.
  await database.query(
    `INSERT INTO reconcile_keys (key, tenant_id, due_at, owner, lease_expires_at)
     SELECT 'cluster:' || id, tenant_id, now() + interval '1 day', 'bench', now() + interval '1 day'
     FROM clusters WHERE name LIKE 'fleet-%'`,
  );
  await database.query('ANALYZE clusters');
}

/** Those at the top of the list, so that the page has to draw what it is told. */
const change = (database, count) =>
  database.query(
    `WITH changed AS (
       UPDATE clusters SET version = version + 1, updated_at = now(),
         state = CASE state WHEN 'Ready' THEN 'Degraded' ELSE 'Ready' END
       WHERE id IN (SELECT id FROM clusters WHERE name LIKE 'fleet-00%' ORDER BY random() LIMIT $1)
       RETURNING tenant_id, id)
     INSERT INTO outbox (tenant_id, kind, object_id, change) SELECT tenant_id, 'Cluster', id, 'updated' FROM changed`,
    [count],
  );

const OBSERVE = `
  window.seen = { largest: 0, longest: 0, isRow: false };
  new PerformanceObserver((list) => list.getEntries().forEach(({ startTime, element }) => {
    seen.largest = startTime;
    seen.isRow = element?.closest('tbody') != null;
  })).observe({ type: 'largest-contentful-paint', buffered: true });
  new PerformanceObserver((list) => list.getEntries().forEach(({ duration }) => (seen.longest = Math.max(seen.longest, duration))))
    .observe({ type: 'longtask', buffered: true });`;

/** In ms, of visitors who each have nothing of the console at first, and then all of it. */
async function measurePaints(browser, { url, token }, rate) {
  const first = [];
  const later = [];
  for (let visitor = 0; visitor < VISITORS; visitor++) {
    const page = await signIn(browser, url, token);
    await page.addInitScript(OBSERVE);
    const processor = await page.context().newCDPSession(page);
    await processor.send('Emulation.setCPUThrottlingRate', { rate });
    for (const paints of [first, later]) {
      // Nothing is looked for meanwhile, which the slow browser would have to do as well.
      await page.goto(`${url}/t/demo/clusters`, { waitUntil: 'commit' });
      do await sleep(1000);
      while (!(await page.evaluate('seen.isRow')));
      paints.push(await page.evaluate('seen.largest'));
    }
    await page.context().close();
  }
  return { first: median(first), later: median(later) };
}

export async function run() {
  const installation = await startInstallation(2);
  const { quickstart, dir } = installation;
  const { passwords } = JSON.parse(readFileSync(path.join(dir, 'secrets.json'), 'utf8'));
  const database = new pg.Client({
    host: '127.0.0.1',
    port: Number(new URL(quickstart.url).port) + 5,
    user: 'quorate_system',
    password: passwords.quorate_system,
    database: 'quorate',
  });
  const browser = await launch();
  try {
    await database.connect();
    await seed(installation, database);
    const speed = await measureSpeed(browser);
    const rates = Object.entries(DEVICES).map(([device, wanted]) => [`${device} phone`, speed / wanted]);
    const paints = [];
    for (const [device, rate] of [['any device', SLOWER], ...rates])
      paints.push({ device, rate, ...(await measurePaints(browser, quickstart, Math.max(1, rate))) });

    const page = await signIn(browser, quickstart.url, quickstart.token);
    await page.addInitScript(OBSERVE);
    await page.goto(`${quickstart.url}/t/demo/clusters`);
    await page.getByRole('link', { name: 'fleet-0001' }).waitFor();
    await sleep(1000);
    const bytes = await page.evaluate(
      `performance.getEntriesByType('resource').filter(({ name }) => name.endsWith('.js')).reduce((sum, { encodedBodySize }) => sum + encodedBodySize, 0)`,
    );
    await page.evaluate('seen.longest = 0');
    const begun = Date.now();
    let changes = 0;
    while (Date.now() - begun < WATCHED_MS) {
      const due = Math.floor(((Date.now() - begun) / 1000) * CHANGES_PER_SECOND) - changes;
      if (due > 0) changes += (await change(database, due)).rowCount;
      await sleep(50);
    }
    await page.getByRole('cell', { name: 'Degraded' }).first().waitFor();
    const { longest } = await page.evaluate('seen');
    const perSecond = Math.round((changes * 1000) / (Date.now() - begun));
    return [
      report(
        'B12',
        'console, list of 2,000 clusters: scripts',
        `${Math.round(bytes / 1024)} KiB`,
        'target 250',
      ),
      ...paints.flatMap(({ device, rate, first, later }) =>
        Object.entries({ first, later }).map(([visit, ms]) =>
          report(
            'B12',
            `largest paint, ${device} (this processor ${rate.toFixed(1)} times slower), ${visit} visit`,
            `${(ms / 1000).toFixed(2)} s`,
            '-',
          ),
        ),
      ),
      report(
        'B12',
        `longest task while ${perSecond} clusters change a second`,
        longest === 0 ? 'below 50 ms' : `${Math.round(longest)} ms`,
        'target 200',
      ),
    ];
  } finally {
    await browser.close();
    await database.end().catch(() => undefined);
    await installation.stop();
  }
}
