/** Opens the console's dialogs, and records which ones were seen and what errors they showed by themselves. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Locator, Page } from 'playwright-core';
import { internalNames } from './internal-names';
import { settle } from './pages';

const BUILD = join(__dirname, '../../../dist-console');
const BUTTON = '.mantine-Button-root';
const OPENER = 'button[aria-haspopup="dialog"]:not([aria-disabled="true"])';

/** The place of each dialog in the console's source. The build marks them; see console/vite.config.mts. */
export function declaredDialogs(): string[] {
  const scripts = readdirSync(BUILD, { recursive: true, encoding: 'utf8' }).filter((file) =>
    file.endsWith('.js'),
  );
  const marks = scripts.flatMap((file) => [
    ...readFileSync(join(BUILD, file), 'utf8').matchAll(/"data-dialog":\s*["`]([^"`]+\.tsx:\d+)/g),
  ]);
  return marks.map(([, place = '']) => place).sort();
}

/** Lists those of a dialog's last row of buttons that a user would have to scroll to. */
async function buttonsOutOfView(dialog: Locator): Promise<string[]> {
  const page = dialog.page();
  // The dialog slides in.
  await page.evaluate(
    'document.getAnimations().filter((one) => one instanceof CSSTransition).forEach((one) => one.finish())',
  );
  const frame = (await dialog.boundingBox()) ?? { y: 0, height: 0 };
  const bottom = Math.min(frame.y + frame.height, page.viewportSize()?.height ?? 0);
  const hidden: string[] = [];
  for (const button of await dialog.locator(BUTTON).last().locator('..').locator(BUTTON).all()) {
    const box = await button.boundingBox();
    if (box === null || box.y < frame.y || box.y + box.height > bottom) {
      hidden.push(await button.innerText());
    }
  }
  return hidden;
}

/** Runs in the page. An input can also be covered, by the dialog's own header or footer. */
const FIND_HIDDEN_INPUTS = `
  [...[...document.querySelectorAll('[role="dialog"]')].at(-1).querySelectorAll(':required:invalid')]
    .filter((input) => {
      const { left, top, bottom } = input.getBoundingClientRect();
      const isAt = (y) => input.parentElement.contains(document.elementFromPoint(left + 8, y));
      return !isAt(top + 4) || !isAt(bottom - 4);
    })
    .map((input) => input.labels[0]?.textContent ?? input.outerHTML)`;

/** Lists the inputs of the topmost dialog that a user must still fill in, and would have to scroll to. */
const inputsOutOfView = (page: Page): Promise<string[]> => page.evaluate<string[]>(FIND_HIDDEN_INPUTS);

export class DialogTour {
  readonly seen = new Set<string>();
  /** Each has the dialog's place and the error. */
  readonly errors: string[] = [];
  private readonly pressed = new Set<string>();

  /** Opens each dialog that a button of the page offers. Of like buttons in a table, it presses the first. */
  async openAll(page: Page): Promise<void> {
    this.errors.push(...(await internalNames(page.locator('body'))).map((text) => `${page.url()}: ${text}`));
    // A button outside a section is in the frame, which several pages share.
    const keys = await page.evaluate<string[]>(`
      [...document.querySelectorAll('${OPENER}')].map((button) => {
        const section = button.closest('section')?.getAttribute('aria-label');
        const place = section ? location.pathname + section : (button.closest('main')?.querySelector('h1').textContent ?? '');
        return button.checkVisibility() ? place + button.textContent : '';
      })`);
    for (const [index, key] of keys.entries()) {
      if (key !== '' && !this.pressed.has(key)) {
        this.pressed.add(key);
        await this.open(page, () => page.locator(OPENER).nth(index).click());
      }
    }
  }

  /** Also chooses from each list that needs a choice, because a preview may follow that. Closes the dialog again. */
  async open(page: Page, act: () => Promise<unknown>, { showsError = false } = {}): Promise<void> {
    const before = new Set(await this.marksOf(page));
    await settle(page, act);
    const marked = page.locator(
      `[data-dialog]${[...before].map((mark) => `:not([data-dialog="${mark}"])`).join('')}`,
    );
    const frame = marked.filter({ has: page.getByRole('dialog') });
    const dialog = frame.getByRole('dialog');
    const place = (await frame.getAttribute('data-dialog')) ?? '';
    this.seen.add(place);
    await settle(page, () => dialog.waitFor());
    if (!showsError) {
      await this.check(dialog, place);
      for (const list of await dialog.locator('select:required:invalid').all()) {
        await settle(page, () => list.selectOption({ index: 1 }));
        await this.check(dialog, `${place}, after a choice`);
      }
    }
    await this.close(page, dialog);
  }

  private marksOf(page: Page): Promise<string[]> {
    return page.evaluate<string[]>(
      `[...document.querySelectorAll('[data-dialog]:has([role="dialog"])')].map((frame) => frame.dataset.dialog)`,
    );
  }

  private async check(dialog: Locator, place: string): Promise<void> {
    const alerts = await dialog.locator('[role="alert"], .mantine-InputWrapper-error').allInnerTexts();
    this.errors.push(...[...alerts, ...(await internalNames(dialog))].map((text) => `${place}: ${text}`));
    const hidden = [...(await buttonsOutOfView(dialog)), ...(await inputsOutOfView(dialog.page()))];
    this.errors.push(...hidden.map((text) => `${place}: "${text}" is out of view`));
  }

  private async close(page: Page, dialog: Locator): Promise<void> {
    const done = dialog.getByRole('button', { name: 'Done', exact: true });
    // After a choice, Escape would ask first.
    const button = done.or(dialog.getByRole('button', { name: 'Cancel', exact: true }));
    await ((await button.count()) > 0 ? button.click() : page.keyboard.press('Escape'));
    await dialog.waitFor({ state: 'detached' });
  }
}
