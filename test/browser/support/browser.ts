/** Drives the console in a real browser. Any browser error fails the test. */
import { existsSync, readFileSync } from 'node:fs';
import { chromium, type Browser, type BrowserContext, type Locator, type Page } from 'playwright-core';

/** The headless shell is the same engine without the browser's own interface, and needs much less CPU. */
const CHROMIUM =
  process.env['CHROMIUM'] ?? ['/usr/bin/chromium-headless-shell'].find(existsSync) ?? '/usr/bin/chromium';
/** Long, so that only a page that never gets there fails on a busy machine. */
const WAIT_MS = 60_000;
const axe = readFileSync(require.resolve('axe-core/axe.min.js'), 'utf8');

// Chromium's sandbox needs a user namespace, which containers often lack.
export const CHROMIUM_OPTIONS = { executablePath: CHROMIUM, args: ['--no-sandbox', '--disable-gpu'] };

export const launch = (): Promise<Browser> => chromium.launch(CHROMIUM_OPTIONS);

export interface Visitor {
  readonly page: Page;
  readonly context: BrowserContext;
  /** Page errors, console errors and content security policy violations. */
  readonly complaints: string[];
  close(): Promise<void>;
}

/** Opens the URL in a new, isolated browser context. */
export async function visit(browser: Browser, url: string, expected = /^$/): Promise<Visitor> {
  const context = await browser.newContext({
    viewport: { width: 1280, height: 800 },
    reducedMotion: 'reduce',
  });
  context.setDefaultTimeout(WAIT_MS);
  const page = await context.newPage();
  const complaints: string[] = [];
  const complain = (text: string): void => {
    complaints.push(...(expected.test(text) ? [] : [text]));
  };
  page.on('pageerror', (error) => complain(error.message));
  // Content security policy violations are logged as console errors too.
  page.on('console', (message) => {
    if (message.type() === 'error' || message.type() === 'warning') {
      complain(`${message.text()} (${message.location().url})`);
    }
  });
  await page.goto(url);
  const close = async (): Promise<void> => {
    // A route handler that is still waiting for the server would throw once its context is closed.
    await Promise.all(context.pages().map((one) => one.unrouteAll({ behavior: 'ignoreErrors' })));
    await context.close();
  };
  return { page, context, complaints, close };
}

interface Finding {
  readonly id: string;
  readonly impact: string | null;
  readonly nodes: readonly { readonly html: string; readonly failureSummary: string }[];
}

/** Lists the page's accessibility violations, by default of all rules. */
export async function barriers(page: Page, runOnly?: readonly string[]): Promise<string[]> {
  if (await page.evaluate<boolean>(`typeof axe === 'undefined'`)) {
    await page.evaluate(axe);
  }
  // While a color fades, as after a change of theme, its contrast is too low.
  await page.evaluate(
    `Promise.allSettled(document.getAnimations().filter((one) => one instanceof CSSTransition).map((one) => one.finished))`,
  );
  const { violations } = await page.evaluate<{ violations: Finding[] }>(
    `axe.run(document, ${JSON.stringify({ resultTypes: ['violations'], runOnly })})`,
  );
  return violations
    .filter(({ impact }) => impact !== 'minor')
    .flatMap(({ id, nodes }) => nodes.map(({ html }) => `${page.url()} ${id}: ${html.slice(0, 300)}`));
}

/** Lists elements that are clipped or collapsed and cannot be scrolled to, and reports a page that scrolls sideways. */
export async function cutOff(page: Page): Promise<string[]> {
  const found = await page.evaluate<string[]>(`
    [document.body, ...document.querySelectorAll(':is(main, [role="dialog"]) :is(a, button, nav, p, pre, th, td)')]
      .filter((element) => {
        if (element === document.body) return document.documentElement.scrollWidth > innerWidth;
        if (element.localName === 'nav') return element.scrollHeight > element.clientHeight; // a scrollbar beside one line
        const { width, right } = element.getBoundingClientRect();
        const edge = element.closest('[role="dialog"]')?.getBoundingClientRect().right ?? innerWidth;
        const isSqueezed = width < 40 && element.scrollWidth > element.clientWidth;
        const scrolls = (at) => at && (/auto|scroll/.test(getComputedStyle(at).overflowX) || scrolls(at.parentElement));
        const isShown = element.checkVisibility() && element.textContent !== '' && !element.closest('thead, .q-hidden');
        return isShown && (isSqueezed || (right > edge && !scrolls(element.parentElement)));
      })
      .map((element) => element.outerHTML.slice(0, 200))`);
  return found.map((html) => `${page.url()}: ${html}`);
}

/** Whether the whole element is in the viewport, and the page has not been scrolled. */
export async function isOnFirstScreen(element: Locator): Promise<boolean> {
  const page = element.page();
  const box = await element.boundingBox();
  const { width = 0, height = 0 } = page.viewportSize() ?? {};
  const isInside = box !== null && box.y >= 0 && box.x + box.width <= width && box.y + box.height <= height;
  return isInside && (await page.evaluate<number>('scrollY')) === 0;
}

/** Lists the accessibility violations of every page that a navigation links to. */
export async function barriersBehind(page: Page, navigation: string): Promise<string[]> {
  const links = page.getByRole('navigation', { name: navigation, exact: true }).getByRole('link');
  const found: string[] = [];
  await page.locator('nav[aria-busy="true"]').waitFor({ state: 'detached' });
  const count = await links.count();
  for (let index = 0; index < count; index++) {
    await links.nth(index).click();
    // The former page stays until the next one can be shown, and that one until it has something to show.
    await links.nth(index).and(page.locator('[aria-current="page"]')).waitFor();
    await page.locator('[aria-busy="true"]').first().waitFor({ state: 'detached' });
    found.push(...(await barriers(page)));
  }
  return found;
}
