// Every page: for all people, on all screens, in both languages.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after } from 'node:test';
import type { AxeResults } from 'axe-core';
import type { Page } from 'playwright-core';
import french from '../../src/ui/fr.json';
import { ADDRESSES, furnished, show } from './addresses';
import { scenario } from './steps';
import { closeBrowser } from './visitor';

after(closeBrowser);

const asRoot = () => ({ cluster: furnished(), user: 'root@pam' });
const PHONE = { viewport: { width: 390, height: 780 }, hasTouch: true, isMobile: true };

/** What `look` finds on all pages, each finding with its first address. */
async function onAllPages(page: Page, look: () => Promise<string[]>) {
  const found = new Map<string, string>();
  for (const address of ADDRESSES) {
    await show(page, address);
    (await look()).forEach(finding => found.set(finding, found.get(finding) ?? address));
  }
  return [...found].map(([finding, address]) => `${address}: ${finding}`);
}

/** @param rules all without any */
async function violations(page: Page, rules: string[]) {
  const options = { resultTypes: ['violations'], ...(rules.length ? { runOnly: rules } : {}) };
  const found = await page.evaluate(wanted => (window as unknown as { axe: { run: (options: object) => Promise<AxeResults> } }).axe.run(wanted).then(results => results.violations), options);
  return found.flatMap(({ id, nodes }) => nodes.map(node => `${id}: ${node.target} ${node.html.slice(0, 120)}`));
}

/** What scrolls sideways, or sticks out of its box. */
const tooWide = (page: Page) =>
  page.evaluate(() =>
    [...document.querySelectorAll<HTMLElement>('html, main, main :not(svg, svg *, .tabs, .tty, .tty *)')]
      .filter(each => each.scrollWidth > each.clientWidth + 1 && each.clientWidth > 0 && getComputedStyle(each).overflowX !== 'hidden' && getComputedStyle(each).display !== 'inline')
      .map(each => `too wide: ${each.tagName} ${each.className} ${each.textContent?.slice(0, 60)}`),
  );

/** A guest's tab is the same for all guests, and so on. */
const kindOf = (address: string) => address.replace(/\?.*/, '').replace(/^(#\/(?:guest|node|storage))\/[^/]+/, '$1/*');

scenario('the list has every page and tab, and each has one heading and all its answers', '#/', async ({ page, cluster }) => {
  const pages = [...readFileSync('src/frame/pages.ts', 'utf8').matchAll(/^ {2}'?([\w-]*)'?: \{[^}]*load:/gm)].map(([, name]) => name);
  assert.deepEqual(new Set(ADDRESSES.map(address => address.split(/[/?]/)[1])), new Set(pages));
  const listed = new Set(ADDRESSES.map(kindOf));
  const flaws = await onAllPages(page, async () => {
    const tabs = await page.locator('.tabs a').evaluateAll(links => links.map(link => link.getAttribute('href') ?? ''));
    const headings = await page.locator('h1').count();
    const failures = await page.locator('main').getByText(/Page not found|not implemented|undefined|NaN|\[object /).allTextContents();
    return [...tabs.filter(tab => !listed.has(kindOf(tab))).map(tab => `${tab} is not listed`), ...(headings === 1 ? [] : [`${headings} headings`]), ...failures];
  });
  // The mock announces no changes, like a node of an earlier release.
  assert.deepEqual([...flaws, ...cluster.unanswered], ['GET /cluster/quorate/changes']);
}, asRoot());

for (const colorScheme of ['light', 'dark'] as const) {
  scenario(`all can use every page, ${colorScheme}`, '#/', async ({ page, dialog }) => {
    // In the dark only the colours are others.
    const rules = colorScheme === 'dark' ? ['color-contrast'] : [];
    await page.evaluate(readFileSync('node_modules/axe-core/axe.min.js', 'utf8'));
    assert.deepEqual(await onAllPages(page, () => violations(page, rules)), []);
    await page.getByRole('button', { name: 'Create VM' }).click();
    await dialog.waitFor();
    assert.deepEqual(await violations(page, rules), [], 'Create VM');
  }, { ...asRoot(), colorScheme });
}

scenario('on a phone nothing scrolls sideways', '#/', async ({ page }) => assert.deepEqual(await onAllPages(page, () => tooWide(page)), []), { ...asRoot(), ...PHONE });

/** What users, and programs other than the API, wrote in the mock. */
const DATA = /^(?:step \d of|start failed:|vm:107 failed|to the other building|Cluster CA|cluster engine daemon|the shift on duty|day and night|phone$)/;

/** Texts that have a translation, or words that only English has. Logs and configuration stay as they are. */
async function english(page: Page) {
  const texts = await page.evaluate(() =>
    [...document.querySelectorAll('.shell :not(pre, pre *, code, .xterm *, style)')].flatMap(element => [
      ...[...element.childNodes].filter(node => node.nodeType === Node.TEXT_NODE).map(node => node.textContent?.trim() ?? ''),
      ...['aria-label', 'title', 'placeholder'].map(name => element.getAttribute(name) ?? ''),
    ]),
  );
  const translated = new Set(Object.values(french));
  // A storage of the mock has the name of a lock.
  const isKey = (text: string) => Object.hasOwn(french, text) && !translated.has(text) && text !== 'backup';
  return texts.filter(text => (isKey(text) || /(?:^| )(?:the|is|are|of|and|not|with|for|to|has|from) /i.test(text)) && !DATA.test(text));
}

scenario('in French, no English is left and the longer words fit', '#/', async ({ page }) => {
  assert.equal(await page.evaluate(() => document.documentElement.lang), 'fr');
  const onLaptop = await onAllPages(page, async () => [...(await english(page)), ...(await tooWide(page))]);
  await page.setViewportSize(PHONE.viewport);
  assert.deepEqual([...onLaptop, ...(await onAllPages(page, () => tooWide(page)))], []);
}, { ...asRoot(), locale: 'fr-FR', viewport: { width: 1280, height: 760 } });

scenario('on a phone a guest takes at most two lines', '#/guests', async ({ page }) => {
  const rows = page.getByRole('table', { name: 'Guests' }).locator('[data-row]');
  await rows.first().waitFor();
  const lines = await rows.evaluateAll(all =>
    all.map(row => {
      const cells = [...row.children].map(cell => cell.getBoundingClientRect()).filter(box => box.height);
      const middles = cells.map(box => box.top + box.height / 2).sort((a, b) => a - b);
      return middles.filter((middle, index) => index === 0 || middle - middles[index - 1] > 5).length;
    }),
  );
  assert.equal(Math.max(...lines), 2);
}, { ...asRoot(), ...PHONE });
