// Times the CLI's lists and the console's main pages on both installations. Each figure is one sample.
import { execFile } from 'node:child_process';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { launch, signIn } from '../console-page.mjs';
import { ratio } from '../fleet/figures.mjs';
import { progress, report } from '../measure.mjs';
import { ms } from './requests.mjs';

const CLI = path.resolve(import.meta.dirname, '../../bin/quorate.mjs');
/** A page has made its requests and drawn their results by then. */
const SETTLE_MS = 2_500;

const COMMANDS = {
  tenant: [
    'cluster list',
    'cluster status shop',
    'machine list',
    'backup list',
    'backup list -o json',
    'operation list',
    'events',
    'audit list',
    'token list',
    'usage',
  ],
  operator: ['tenant list', 'fleet status', 'fleet clusters', 'stuck --all'],
};
const PAGES = {
  tenant: [
    '',
    'clusters',
    'clusters/shop',
    'clusters/shop/machines',
    'machines',
    'backups',
    'usage',
    'access',
    'audit',
  ],
  operator: ['', 'clusters', 'tenants', 'providers', 'upgrades', 'usage'],
};

const callersOf = ({ tenant, operatorToken }) => ({
  tenant: { ...tenant, home: `/t/${tenant.name}` },
  operator: { name: 'platform', token: operatorToken, home: '/platform' },
});

/** Reports `time` of each item, for its kind of caller, on the large installation against the small one. */
async function compare(servers, seeded, items, describe, time) {
  const figures = [];
  for (const [kind, caller] of Object.entries(callersOf(seeded))) {
    for (const item of items[kind]) {
      const small = await time(servers.small, caller, item);
      const large = await time(servers.large, caller, item);
      figures.push(report(describe(item, caller), ms(large), `${ratio(large, small)} of the small one`));
    }
  }
  return figures;
}

export function timeCommands(servers, seeded) {
  progress('Timing the CLI');
  return compare(
    servers,
    seeded,
    COMMANDS,
    (command) => `quorate ${command}`,
    async (url, { name, token }, command) => {
      const env = { QUORATE_ENDPOINT: url, QUORATE_TOKEN: token, QUORATE_TENANT: name };
      const start = performance.now();
      await promisify(execFile)(process.execPath, [CLI, ...command.split(' ')], { env, maxBuffer: Infinity });
      return performance.now() - start;
    },
  );
}

export async function timePages(servers, seeded) {
  progress('Timing the console');
  const browser = await launch();
  const describe = (page, { home }) => `The main thread for ${home}/${page}`;
  return compare(servers, seeded, PAGES, describe, async (url, { token, home }, address) => {
    const page = await signIn(browser, url, token);
    const session = await page.context().newCDPSession(page);
    await session.send('Performance.enable', { timeDomain: 'threadTicks' });
    await page.goto(`${url}${home}/${address}`);
    await page.locator('h1').first().waitFor();
    await sleep(SETTLE_MS);
    const { metrics } = await session.send('Performance.getMetrics');
    await page.context().close();
    return metrics.find(({ name }) => name === 'TaskDuration').value * 1000;
  }).finally(() => browser.close());
}
