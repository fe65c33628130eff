// A browser in front of the console of an installation, signed in. CHROMIUM names another than Debian's.
import { existsSync } from 'node:fs';
import { chromium } from 'playwright-core';

const CHROMIUM =
  process.env.CHROMIUM ?? ['/usr/bin/chromium-headless-shell'].find(existsSync) ?? '/usr/bin/chromium';

// A browser that is steered reads all scripts a second time to know the line of the first error object that React makes.
// That was a sixth of what the first visit costs, and nobody else's browser does it.
const UNOBSERVED = '--js-flags=--no-enable-lazy-source-positions';

export const launch = () =>
  chromium.launch({
    executablePath: CHROMIUM,
    args: ['--no-sandbox', UNOBSERVED],
  });

export async function signIn(browser, origin, token, settings = {}) {
  const context = await browser.newContext({ viewport: { width: 1280, height: 800 }, ...settings });
  const answer = await context.request.post(`${origin}/api/v1/session`, {
    data: { token },
    headers: { origin },
  });
  if (!answer.ok()) throw new Error(`signing in was refused: ${answer.status()} ${await answer.text()}`);
  return context.newPage();
}

/**
 * How fast a page computes, as Chromium's own tools calibrate their slower devices: texts of 10,000 letters and copies of
 * 100,000 numbers, in tens a second. A desktop has some 4,000.
 */
function computeSpeed() {
  const perSecond = (work) => {
    const begun = performance.now();
    let rounds = 0;
    for (; performance.now() - begun < 500 || rounds % 10 > 0; rounds++) work(rounds);
    return (rounds * 1000) / (performance.now() - begun);
  };
  const lists = [0, 1].map(() => Array.from({ length: 100_000 }, (_, index) => index));
  const texts = perSecond(() => {
    let text = '';
    for (let letter = 0; letter < 10_000; letter++) text += 'a';
    return text.length;
  });
  const copies = perSecond((round) => {
    const [from, to] = round % 2 === 0 ? lists : lists.toReversed();
    for (let index = 0; index < from.length; index++) to[index] = from[index];
  });
  return (texts + copies) / 20;
}

/** The best of four: what else runs on the machine only ever makes it slower. */
export async function measureSpeed(browser) {
  const page = await browser.newPage();
  const speeds = [];
  while (speeds.length < 4) speeds.push(await page.evaluate(computeSpeed));
  await page.close();
  return Math.max(...speeds);
}
