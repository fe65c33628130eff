// The console of a tenant with 2,000 clusters, 50 of which change each second. All but one are paused copies.
import { launch, measureSpeed, signIn } from './console-page.mjs';
import { sleep } from './installation.mjs';
import { copyCluster, createReadyCluster, withInstallation } from './load/tenants.mjs';
import { median, progress, report } from './measure.mjs';

const CHANGES_PER_SECOND = 50;
/** CPU throttling that does not depend on the speed of this processor. */
const SLOWER = 4;
/** As `measureSpeed` has them: what Chromium's tools take for a phone of the middle, four times slower than a desktop, and of the lowest class. */
const DEVICES = { 'mid-range': 1000, slowest: 264 };

/** Changes clusters at the top of the list, so that the page must redraw. It changes their age, which every row shows. */
const change = (database, count) =>
  database.query(
    `WITH changed AS (
       UPDATE clusters SET version = version + 1, updated_at = now(),
         created_at = now() - CASE WHEN created_at > now() - interval '1 day' THEN interval '9.5 days' ELSE interval '0' END
       WHERE id IN (SELECT id FROM clusters WHERE name LIKE 'fleet-00%' ORDER BY random() LIMIT $1)
       RETURNING tenant_id, id)
     INSERT INTO outbox (tenant_id, kind, object_id, change) SELECT tenant_id, 'Cluster', id, 'updated' FROM changed`,
    [count],
  );

/** Times the paint of the table's first cell. The largest paint is the heading, which does not wait for the list. */
const OBSERVE = `
  window.seen = { rowsAt: undefined, longest: 0 };
  new MutationObserver((_, observer) => {
    const cell = document.querySelector('tbody tr[aria-rowindex] td');
    cell?.setAttribute('elementtiming', 'rows');
    if (cell) observer.disconnect();
  }).observe(document, { childList: true, subtree: true });
  new PerformanceObserver((list) => (seen.rowsAt ??= list.getEntries()[0].startTime))
    .observe({ type: 'element', buffered: true });
  new PerformanceObserver((list) => list.getEntries().forEach(({ duration }) => (seen.longest = Math.max(seen.longest, duration))))
    .observe({ type: 'longtask', buffered: true });`;

/** In ms, of visitors who each have nothing of the console at first, and then all of it. */
async function measurePaints(browser, { url, token }, rate, visitors) {
  progress(`Loading the cluster list, CPU throttled ${rate.toFixed(1)}x`);
  const first = [];
  const later = [];
  for (let visitor = 0; visitor < visitors; visitor++) {
    const page = await signIn(browser, url, token);
    await page.addInitScript(OBSERVE);
    const processor = await page.context().newCDPSession(page);
    await processor.send('Emulation.setCPUThrottlingRate', { rate });
    for (const paints of [first, later]) {
      // Nothing is looked for meanwhile, which the slow browser would have to do as well.
      await page.goto(`${url}/t/demo/clusters`, { waitUntil: 'commit' });
      const deadline = Date.now() + 120_000;
      do {
        if (Date.now() > deadline) throw new Error('No table row was painted within 2 minutes.');
        await sleep(1000);
      } while (!(await page.evaluate('window.seen?.rowsAt')));
      paints.push(await page.evaluate('seen.rowsAt'));
    }
    await page.context().close();
  }
  return { first: median(first), later: median(later) };
}

export const SMOKE = { clusters: 20, watchedMs: 500, visitors: 1, devices: {}, slowdown: 1 };

export const run = (options) =>
  withInstallation((installation, database) => measure(installation, database, options));

async function measure(
  installation,
  database,
  { clusters = 2000, watchedMs = 20_000, visitors = 7, devices = DEVICES, slowdown = SLOWER } = {},
) {
  const { quickstart } = installation;
  await createReadyCluster(installation);
  await copyCluster(database, 'demo', clusters - 1);
  const browser = await launch();
  try {
    const speed = await measureSpeed(browser);
    const rates = Object.entries(devices).map(([device, wanted]) => [`${device} phone`, speed / wanted]);
    const paints = [];
    for (const [device, rate] of [['any device', slowdown], ...rates])
      paints.push({
        device,
        rate,
        ...(await measurePaints(browser, quickstart, Math.max(1, rate), visitors)),
      });

    const page = await signIn(browser, quickstart.url, quickstart.token);
    await page.addInitScript(OBSERVE);
    await page.goto(`${quickstart.url}/t/demo/clusters`);
    await page.getByRole('link', { name: 'fleet-0001' }).waitFor();
    await sleep(1000);
    const bytes = await page.evaluate(
      `performance.getEntriesByType('resource').filter(({ name }) => name.endsWith('.js')).reduce((sum, { encodedBodySize }) => sum + encodedBodySize, 0)`,
    );
    await page.evaluate('seen.longest = 0');
    progress('Changing clusters while the list is open');
    const begun = Date.now();
    let changes = 0;
    while (Date.now() - begun < watchedMs) {
      const due = Math.floor(((Date.now() - begun) / 1000) * CHANGES_PER_SECOND) - changes;
      if (due > 0) changes += (await change(database, due)).rowCount;
      await sleep(50);
    }
    const { longest } = await page.evaluate('seen');
    const perSecond = Math.round((changes * 1000) / (Date.now() - begun));
    // Checks that the page follows changes. The random ones may have cancelled out.
    await database.query(`UPDATE clusters SET created_at = now()`);
    await change(database, clusters);
    await page.getByRole('cell', { name: /^9 ?d/ }).first().waitFor();
    return [
      report(
        `scripts loaded by the list of ${clusters} clusters`,
        `${Math.round(bytes / 1024)} KiB`,
        'target 250',
      ),
      ...paints.flatMap(({ device, rate, first, later }) =>
        Object.entries({ first, later }).map(([visit, ms]) =>
          report(
            `first rows painted, ${device} (this processor ${rate.toFixed(1)} times slower), ${visit} visit`,
            `${(ms / 1000).toFixed(2)} s`,
          ),
        ),
      ),
      report(
        `longest task while ${perSecond} clusters change a second`,
        longest === 0 ? 'below 50 ms' : `${Math.round(longest)} ms`,
        'target 200',
      ),
    ];
  } finally {
    await browser.close();
  }
}
