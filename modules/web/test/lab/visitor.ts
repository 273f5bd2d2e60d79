// A browser that visits the console of a real node.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Locator, Page } from 'playwright-core';
import { fillerOf } from '../browser/steps';
import { openBrowser } from '../browser/visitor';
import { consoleOf, rootPassword, type NodeName } from './nodes';

/** Under load a node takes its time to start. */
const PATIENCE_MS = 1000 * Number(process.env.QUORATE_PATIENCE_SECONDS ?? 120);

const AGAIN_MS = 250;

/** Repeats the assertions until they hold; after a long time, their failure is the test's. */
export async function eventually<T>(assertions: () => Promise<T>, againMs = AGAIN_MS): Promise<T> {
  for (const began = Date.now(); ; await sleep(againMs)) {
    try {
      return await assertions();
    } catch (error) {
      if (Date.now() - began > PATIENCE_MS) {
        throw error;
      }
    }
  }
}

/** The visible text of all matches, with single spaces. */
export const textOf = async (part: Locator) => (await part.allInnerTexts()).join(' ').replace(/\s+/g, ' ').trim();

/** Waits until the part's text has all of these at once. @returns the match of the first */
export const says = (part: Locator, ...patterns: RegExp[]) =>
  eventually(async () => {
    const text = await textOf(part);
    patterns.forEach(pattern => assert.match(text, pattern));
    return patterns[0].exec(text) as RegExpExecArray;
  });

/** The visible icons and texts in the colour that means "all is well". */
function greenSigns(): string[] {
  const sample = document.body.appendChild(Object.assign(document.createElement('i'), { className: 'ok' }));
  const green = getComputedStyle(sample).color;
  sample.remove();
  return [...document.querySelectorAll('.shell *')].filter(element => element.checkVisibility() && getComputedStyle(element).color === green).map(element => element.parentElement?.textContent ?? '');
}

interface Login {
  user: string;
  password: string;
}

export function partsOf(page: Page) {
  const main = page.locator('main');
  const dialog = page.getByRole('dialog');
  return {
    page,
    main,
    dialog,
    banner: page.locator('.banner'),
    heading: main.locator('h1'),
    /** The heading with the state beside it. */
    head: main.locator('.head').first(),
    notices: main.locator('.notices .notice'),
    tree: page.getByRole('navigation', { name: 'Nodes and guests' }),
    section: (name: string) => main.locator('.section', { has: page.getByRole('heading', { name, exact: true }) }),
    row: (table: string, text: string) => main.getByRole('table', { name: table, exact: true }).getByRole('row').filter({ hasText: text }),
    field: (label: string) => dialog.getByLabel(label, { exact: true }),
    fill: fillerOf(dialog),
    click: (name: string) => main.getByRole('button', { name, exact: true }).click(),
    greenSigns: () => page.evaluate(greenSigns),
    /** Ends when the page has replaced the one before, and has its code. */
    async go(hash: string) {
      await page.evaluate(wanted => location.hash === wanted || new Promise(shown => (addEventListener('hashchange', () => setTimeout(shown), { once: true }), (location.hash = wanted))), hash);
      await main.locator('h1, .failure').first().waitFor();
    },
    async choose(menu: string, item: string | RegExp) {
      await main.getByRole('button', { name: menu }).click();
      await page.getByRole('menuitem', { name: item }).click();
    },
    /** Presses the dialog's button, which must close it. */
    async submit(name: string) {
      await dialog.getByRole('button', { name, exact: true }).last().click();
      await eventually(async () => assert.equal(await textOf(dialog), ''));
    },
    async signIn({ user, password }: Login = { user: 'root', password: rootPassword() }) {
      await page.getByLabel('User', { exact: true }).fill(user);
      await page.getByLabel('Password', { exact: true }).fill(password);
      await page.keyboard.press('Enter');
      await page.locator('.shell').waitFor();
    },
  };
}

export type Visit = ReturnType<typeof partsOf> & {
  /** Errors that the page did not catch. */
  troubles: string[];
  end: () => Promise<void>;
};

/** The console as that node serves it, with root signed in. */
export const visit = (node: NodeName) => visitAt(consoleOf(node));

export async function visitAt(address: string, login?: Login): Promise<Visit> {
  const context = await (await openBrowser()).newContext({ ignoreHTTPSErrors: true, locale: 'en-GB', reducedMotion: 'reduce', viewport: { width: 1440, height: 900 } });
  const page = await context.newPage();
  const troubles: string[] = [];
  page.setDefaultTimeout(PATIENCE_MS);
  page.on('pageerror', error => troubles.push(error.message));
  await page.goto(address);
  const parts = partsOf(page);
  await parts.signIn(login);
  return { ...parts, troubles, end: () => context.close() };
}

/** Adds what the pages say to a failure, since nobody can look at them afterwards. */
export async function explained(visits: Visit[], play: () => Promise<void>) {
  try {
    await play();
    assert.deepEqual(visits.flatMap(({ troubles }) => troubles), []);
  } catch (cause) {
    const texts = await Promise.all(visits.map(async ({ page }) => `${page.url()} says: ${await textOf(page.locator('body'))}`));
    throw new Error([(cause as Error).message, ...texts].join('\n\n'), { cause });
  }
}
