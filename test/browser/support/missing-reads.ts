/** Opens a page while its reads fail or are delayed, and lists what it claims without the data for it. */
import type { Page, Route } from 'playwright-core';
import { settle } from './pages';

const TITLE = 'This read was broken on purpose';
/** The browser logs the answer, and React a failure that replaces the whole page. */
export const FAILED_READ = new RegExp(`status of 500|${TITLE}`);
const FAILURE = {
  status: 500,
  contentType: 'application/problem+json',
  json: { title: TITLE, code: 'INTERNAL', status: 500, help: '', retryable: false },
};

/** A zero that is no age, an empty state or a healthy state. */
const CLAIM =
  /(^|[ (])0(\/| (?!s\b)[a-z]|\)|$)|^(No|None|Nothing|Never|Not)\b|\b(Available|Healthy|Ready|Current)\b/;

const isRead = ({ pathname }: URL): boolean =>
  pathname.startsWith('/api/v1/') && !pathname.endsWith('/watch');

/** Reads of one route count as one, because their queries can hold the time. */
const readOf = (route: Route): string | undefined =>
  route.request().method() === 'GET' ? new URL(route.request().url()).pathname : undefined;

async function claimsOf(page: Page): Promise<string[]> {
  const text = await page.locator('body').innerText();
  return text.split(/[\n\t]/).filter((line) => CLAIM.test(line.trim()));
}

/** Loads the page, and lets `answer` handle each read. The session is needed to show anything. */
async function load(
  page: Page,
  url: string,
  answer: (read: string, route: Route) => Promise<void> | void,
): Promise<void> {
  await page.unrouteAll({ behavior: 'ignoreErrors' });
  await page.route(isRead, (route) => {
    const read = readOf(route);
    return read === undefined || read === '/api/v1/session' ? route.fallback() : answer(read, route);
  });
  await page.goto(url);
}

async function loadWhole(page: Page, url: string, answer: Parameters<typeof load>[2]): Promise<void> {
  await settle(page, async () => {
    await load(page, url, answer);
    await page.getByRole('heading', { level: 1 }).waitFor();
  });
}

/** Returns the reads and the claims of the page when nothing is wrong. */
async function readTruth(page: Page, url: string): Promise<{ reads: Set<string>; claims: string[] }> {
  const reads = new Set<string>();
  await loadWhole(page, url, (read, route) => {
    reads.add(read);
    return route.fallback();
  });
  return { reads, claims: await claimsOf(page) };
}

/** Holds every read, and lets them through one at a time. Returns what the page claimed meanwhile, with the reads that it lacked. */
async function delayReads(page: Page, url: string): Promise<Map<string, string>> {
  const held: Route[] = [];
  const claimed = new Map<string, string>();
  const seen = new Set<string>();
  await load(page, url, (_, route) => {
    // A page that polls would otherwise never run out of reads.
    const { href } = new URL(route.request().url());
    const isNew = !seen.has(href);
    seen.add(href);
    return isNew ? void held.push(route) : route.fallback();
  });
  await page.locator('main').waitFor();
  for (let round = 0; round < 100; round++) {
    await page.waitForLoadState('domcontentloaded');
    await page.waitForTimeout(150);
    const next = held.shift();
    if (next === undefined) {
      if ((await page.locator('[aria-busy="true"]').count()) === 0) {
        break;
      }
      continue;
    }
    const lacking = [next, ...held].map(readOf).join(', ');
    (await claimsOf(page)).forEach((claim) => claimed.set(claim, `while it waits for ${lacking}`));
    await next.fallback().catch(() => undefined);
  }
  return claimed;
}

const namesFailure = (page: Page): Promise<boolean> =>
  page
    .getByRole('alert')
    .filter({ hasText: TITLE })
    .first()
    .waitFor()
    .then(
      () => true,
      () => false,
    );

/**
 * A claim is a guess if the page does not make it when it has all its data. So give the page data that is neither empty
 * nor healthy wherever that is cheap.
 */
export async function guessesOf(page: Page, url: string): Promise<string[]> {
  const before = await readTruth(page, url);
  const claimed = [...(await delayReads(page, url))];
  const unnamed: string[] = [];
  for (const broken of before.reads) {
    let failures = 0;
    await loadWhole(page, url, (read, route) => {
      failures += Number(read === broken);
      return read === broken ? route.fulfill(FAILURE) : route.fallback();
    });
    if (failures > 0 && !(await namesFailure(page))) {
      unnamed.push(`says nothing of the failure of ${broken}`);
    }
    claimed.push(...(await claimsOf(page)).map((claim): [string, string] => [claim, `without ${broken}`]));
  }
  // The installation goes on working meanwhile.
  const truths = new Set([...before.claims, ...(await readTruth(page, url)).claims]);
  const guesses = claimed.filter(([claim]) => !truths.has(claim));
  return [...unnamed, ...guesses.map(([claim, when]) => `claims ${JSON.stringify(claim)} ${when}`)];
}
