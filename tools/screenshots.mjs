// node tools/screenshots.mjs [NAME ...]: regenerates the console screenshots in docs/images from a temporary installation.
// It needs Chromium and takes some minutes.
import fs from 'node:fs';
import path from 'node:path';
import { launch, signIn } from '../bench/console-page.mjs';
import { sleep, startInstallation } from '../bench/installation.mjs';

const wanted = process.argv.slice(2);
const folder = path.resolve(import.meta.dirname, '../docs/images');
const LARGEST = 150 * 1024;
const PATIENCE = { timeout: 180_000 };

const CLUSTERS = [
  { name: 'shop', size: 'm', workers: 3 },
  { name: 'billing', size: 's', workers: 1 },
  { name: 'search', size: 's', workers: 1, talosVersion: '1.13.9' },
  { name: 'media', size: 'xs' },
];

// Before the installation, which would be left running if Chromium were missing.
const browser = await launch();
const installation = await startInstallation(8, {
  SIMULATOR_LATENCY_MS: undefined,
  LOG_LEVEL: undefined,
  SIMULATOR_ETCD: undefined,
  MONITORING_INTERVAL_SECONDS: '5',
});
try {
  const { api, quickstart } = installation;
  const ready = async () => {
    for (const end = Date.now() + PATIENCE.timeout; Date.now() < end; await sleep(500)) {
      const clusters = await api('/clusters');
      const operations = await api('/operations');
      const isBackedUp = clusters.items.every(({ backup }) => backup.newestAt !== null);
      if (isBackedUp && operations.items.every(({ state }) => state === 'Succeeded')) return;
    }
    throw new Error('the clusters did not become ready');
  };
  const look = { colorScheme: 'light', reducedMotion: 'reduce', deviceScaleFactor: 1.5 };
  const page = await signIn(browser, quickstart.url, quickstart.token, look);
  page.setDefaultTimeout(PATIENCE.timeout);
  const staff = await signIn(browser, quickstart.url, quickstart.operatorToken, look);

  const open = async (where, address) => {
    await where.goto(quickstart.url + address);
    await where.getByRole('heading', { level: 1 }).waitFor();
    await where.locator('[aria-busy="true"]').first().waitFor({ state: 'detached' });
  };
  const take = async (name, where = page) => {
    if (wanted.length > 0 && !wanted.includes(name)) return;
    // Let the last response render.
    await sleep(500);
    const session = await where.context().newCDPSession(where);
    const { data } = await session.send('Page.captureScreenshot', { format: 'webp', quality: 82 });
    const picture = Buffer.from(data, 'base64');
    if (picture.length > LARGEST) throw new Error(`${name} has ${picture.length} bytes`);
    fs.writeFileSync(path.join(folder, `${name}.webp`), picture);
    console.log(`${name}.webp  ${Math.round(picture.length / 1024)} KiB`);
  };

  fs.mkdirSync(folder, { recursive: true });
  for (const cluster of CLUSTERS) {
    const order = { talosVersion: '1.14.9', kubernetesVersion: '1.36.8', ...cluster };
    await api('/clusters', { method: 'POST', body: JSON.stringify(order) });
  }
  await ready();

  await open(page, '/t/demo/clusters/shop');
  await page.getByRole('region', { name: 'Workers' }).waitFor();
  await take('cluster');

  await open(page, '/t/demo/clusters/shop/config');
  const { template } = await api('/clusters/shop/template');
  await page
    .locator('.cm-content')
    .fill(template.replace('size: m', 'size: l').replace('size: 3', 'size: 5'));
  await page.getByRole('list', { name: 'Changed fields' }).waitFor();
  await page.getByRole('button', { name: 'Apply changes' }).and(page.locator(':enabled')).waitFor();
  await take('config');

  await open(staff, '/platform');
  await take('fleet', staff);

  if (wanted.length === 0 || wanted.includes('monitoring')) {
    // Lets the charts fill.
    await sleep(2 * 60_000);
    await open(page, '/t/demo/clusters/shop/monitoring?range=15m');
    await page.locator('canvas').first().waitFor();
    await take('monitoring');
  }
} finally {
  await browser.close();
  await installation.stop();
}
