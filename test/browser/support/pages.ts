/** Finds the console's pages in its route table, and checks how each one looks. */
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page, Request } from 'playwright-core';
import ts from 'typescript';
import { until } from '../../e2e/support/installation';
import { barriers, cutOff } from './browser';
import { internalNames } from './internal-names';

const RENDER_MS = 60_000;
/** The frame names the path that it has rendered, without a support session's prefix. Some pages have no frame. */
const SHOWS_THE_ADDRESS = `location.pathname.endsWith(document.querySelector('main')?.dataset.path ?? '')`;
const ROUTES = join(__dirname, '../../../console/src/shell/routes.tsx');

/** Lists the path patterns of all routes, such as `/t/:tenant/clusters`. Reads the source, because Jest cannot load pages. */
export function routePatterns(): string[] {
  const source = ts.createSourceFile(ROUTES, readFileSync(ROUTES, 'utf8'), ts.ScriptTarget.Latest);
  const declarations = source.statements
    .filter(ts.isVariableStatement)
    .flatMap((one) => one.declarationList.declarations);
  const walk = (node: ts.Node | undefined, parent: string): string[] => {
    if (node !== undefined && ts.isIdentifier(node)) {
      return walk(declarations.find(({ name }) => name.getText(source) === node.text)?.initializer, parent);
    }
    if (node !== undefined && ts.isArrayLiteralExpression(node)) {
      return node.elements.flatMap((element) =>
        walk(ts.isSpreadElement(element) ? element.expression : element, parent),
      );
    }
    if (node === undefined || !ts.isObjectLiteralExpression(node)) {
      throw new Error(
        `a route below "${parent}" is not a literal: ${node?.getText(source) ?? 'not in routes.tsx'}`,
      );
    }
    const field = (name: string): ts.Expression | undefined =>
      node.properties.filter(ts.isPropertyAssignment).find((one) => one.name.getText(source) === name)
        ?.initializer;
    const own = field('path')?.getText(source).slice(1, -1) ?? '';
    const path = own === '' ? parent : `${parent}/${own.replace(/^\//, '')}`;
    const children = field('children');
    return children === undefined ? [path] : walk(children, path);
  };
  return [...new Set(walk(ts.factory.createIdentifier('routes'), ''))];
}

/** Fills in a pattern's parameters. Throws for an unknown one, so that a new kind of page is not skipped. */
export const fillIn = (pattern: string, values: Readonly<Record<string, string>>): string =>
  pattern.replace('*', 'nowhere').replaceAll(/:(\w+)\??/g, (_, name: string) => {
    const value = values[name];
    if (value === undefined) {
      throw new Error(`give this test an example of :${name}, for the page ${pattern}`);
    }
    return value;
  });

/** Runs in the page. Compares the boxes of the rendered lines of text, as far as they are visible. */
const FIND_COLLISIONS = `(() => {
  const root = document.querySelector('[role="dialog"], [role="menu"]') ?? document.body;
  const SLACK = 2;
  const found = new Set();
  const lines = [];
  const quote = (node) => JSON.stringify(node.data.trim().slice(0, 60));
  const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
  const range = document.createRange();
  for (let node; (node = walker.nextNode()); ) {
    const parent = node.parentElement;
    if (node.data.trim() === '' || !parent.checkVisibility({ opacityProperty: true, visibilityProperty: true })) continue;
    const ancestors = [];
    for (let at = parent; at !== null; at = at.parentElement) ancestors.push([at, getComputedStyle(at)]);
    if (ancestors.some(([, style]) => style.clipPath === 'inset(50%)')) continue; // for screen readers only
    range.selectNodeContents(node);
    for (const rect of range.getClientRects()) {
      let { left, right, top, bottom } = rect;
      for (const [at, style] of ancestors) {
        if (at === document.body) break;
        if (style.display === 'inline' || style.display === 'contents') continue;
        const box = at.getBoundingClientRect();
        const scrolls = /auto|scroll/.test(style.overflowX + style.overflowY);
        const abbreviates = style.textOverflow === 'ellipsis' || style.webkitLineClamp !== 'none';
        const sticksOut = right > box.right + SLACK || left < box.left - SLACK;
        if (sticksOut && !scrolls && !abbreviates) found.add(quote(node) + ' overflows <' + at.localName + ' class="' + at.getAttribute('class') + '">');
        if (style.overflowX !== 'visible') [left, right] = [Math.max(left, box.left), Math.min(right, box.right)];
        if (style.overflowY !== 'visible') [top, bottom] = [Math.max(top, box.top), Math.min(bottom, box.bottom)];
        if (right <= left || bottom <= top || style.position === 'fixed' || style.position === 'absolute') break;
      }
      if (right > left && bottom > top) lines.push({ node, left, right, top, bottom });
    }
  }
  lines.sort((a, b) => a.top - b.top);
  lines.forEach((a, index) => {
    for (let next = index + 1; lines[next]?.top < a.bottom - 2 * SLACK; next++) {
      const b = lines[next];
      if (a.node !== b.node && Math.min(a.right, b.right) - Math.max(a.left, b.left) > SLACK) found.add(quote(a.node) + ' overlaps ' + quote(b.node));
    }
  });
  return [...found];
})()`;

/** Lists text that sticks out of its element or overlaps other text. An open dialog or menu is checked alone. */
export const collisions = (page: Page): Promise<string[]> => page.evaluate<string[]>(FIND_COLLISIONS);

/** Colors do not depend on the width, so the dark theme needs only the contrast check. */
const LOOKS = [
  { name: 'light', colorScheme: 'light', width: 1280, rules: undefined },
  { name: 'dark', colorScheme: 'dark', width: 1280, rules: ['color-contrast', 'link-in-text-block'] },
  { name: 'phone', colorScheme: 'light', width: 390, rules: undefined },
] as const;

/** Opens a page without a reload, and lists its faults in each look. With SCREENSHOTS=FOLDER, also saves pictures. */
export async function faultsOf(page: Page, path: string): Promise<string[]> {
  await open(page, path);
  const found = (await internalNames(page.locator('body'))).map((fault) => `${path}: ${fault}`);
  const folder = process.env['SCREENSHOTS'];
  for (const { name, colorScheme, width, rules } of LOOKS) {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize({ width, height: 844 });
    await page.locator(`html[data-mantine-color-scheme="${colorScheme}"]`).waitFor();
    await page.evaluate('new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))');
    // Colors fade after a change of theme.
    await page.evaluate(
      'document.getAnimations().filter((one) => one instanceof CSSTransition).forEach((one) => one.finish())',
    );
    const faults = [...(await barriers(page, rules)), ...(await cutOff(page)), ...(await collisions(page))];
    found.push(...faults.map((fault) => `${path} (${name}): ${fault.replace(page.url(), '')}`));
    if (folder !== undefined) {
      mkdirSync(folder, { recursive: true });
      await page.screenshot({
        path: join(folder, `${path.slice(1).replaceAll('/', '_')}.${name}.png`),
        fullPage: true,
      });
    }
  }
  return found;
}

/** Opens a page without a reload. The former page stays until the next one has loaded. */
export async function open(page: Page, path: string): Promise<void> {
  await settle(page, async () => {
    await page.evaluate(
      `history.pushState(null, '', ${JSON.stringify(path)}); dispatchEvent(new PopStateEvent('popstate'))`,
    );
    await until(`the console shows ${path}`, RENDER_MS, () => page.evaluate<boolean>(SHOWS_THE_ADDRESS));
  });
  await page.getByRole('heading', { level: 1 }).waitFor();
  await page.locator('[aria-busy="true"]').first().waitFor({ state: 'detached' });
}

/** Acts, and waits until no request has been open for a few frames and nothing is loading. */
export async function settle(page: Page, act: () => Promise<unknown>): Promise<void> {
  const pending = new Set<Request>();
  let changes = 0;
  const begin = (request: Request): void => {
    if (!request.url().includes('/watch')) {
      pending.add(request);
      changes++;
    }
  };
  const end = (request: Request): unknown => pending.delete(request) && changes++;
  page.on('request', begin).on('requestfinished', end).on('requestfailed', end);
  await act();
  for (let seen = -1, round = 0; round < 200 && (seen !== changes || pending.size > 0); round++) {
    seen = changes;
    await page.waitForTimeout(100);
  }
  page.off('request', begin).off('requestfinished', end).off('requestfailed', end);
  await page.locator('[aria-busy="true"]').first().waitFor({ state: 'detached' });
}
