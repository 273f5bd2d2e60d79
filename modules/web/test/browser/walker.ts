// Operates every control of a page, and cancels each dialog. No changing request reaches the mock.
import { readdirSync, readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';

export interface Outcome {
  /** The address, and the labels that were clicked. */
  action: string;
  /** What the control belongs to: its row, or the page's heading. */
  subject: string;
  /** The requests other than GET, as "VERB /path", until its dialog was closed again. */
  sent: string[];
  dialog?: { title: string; text: string; button: string; confirms: boolean };
}

/** Runs in the browser, where a click takes milliseconds; so it refers to nothing outside itself. */
class Walker {
  private readonly done = new Set<string>();
  private outcomes: Outcome[] = [];
  private sent: string[] = [];
  private pending = 0;
  private address = '';

  constructor() {
    const real = fetch;
    window.open = () => null;
    window.print = () => {};
    Element.prototype.requestFullscreen = async () => {};
    window.fetch = async (url, options) => {
      const path = decodeURIComponent(String(url).replace('/api2/json', '').split('?')[0]);
      if (options?.method !== 'GET' && path !== '/access/ticket') {
        this.sent.push(`${options?.method} ${path}`);
        return Response.json({ message: 'held back by the test' }, { status: 500 });
      }
      // This one waits until something changes.
      const weight = path === '/cluster/quorate/changes' ? 0 : 1;
      this.pending += weight;
      try {
        const response = await real(url, options);
        const body: unknown = await response.json();
        return Object.assign(response, { json: async () => body });
      } finally {
        this.pending -= weight;
      }
    };
  }

  /** Waits for a dynamic import as for a request: even a loaded module takes any number of turns. */
  async track(loading: Promise<unknown>) {
    this.pending++;
    try {
      return await loading;
    } finally {
      this.pending--;
    }
  }

  /** Unlike a timer, a message is not delayed. */
  private nextTurn(then: (event: unknown) => void) {
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = then;
    port2.postMessage(0);
  }

  /** Until no request has been pending for a few turns of the event loop. */
  private async settle(isReady = () => true) {
    const deadline = Date.now() + 30_000;
    for (let calm = 0; calm < 4; calm = this.pending || !isReady() ? 0 : calm + 1) {
      await new Promise(turn => (this.pending || !isReady() ? setTimeout(turn) : this.nextTurn(turn)));
      if (Date.now() > deadline) {
        throw new Error(`${this.address} does not settle after ${this.outcomes.at(-1)?.action ?? 'loading'}: ${this.pending} requests are pending`);
      }
    }
  }

  private async arrive() {
    if (location.hash !== this.address) {
      await new Promise(changed => (addEventListener('hashchange', changed, { once: true }), (location.hash = this.address)));
    }
    await this.settle(() => !document.querySelector('main .skeleton'));
    // Bulk actions are offered for a selection.
    document.querySelectorAll<HTMLElement>('main th input:not(:checked)').forEach(all => all.click());
    await this.settle();
  }

  private words = (element?: Element | null) => (element?.textContent ?? '').replace(/\s+/g, ' ').trim();

  private label = (control: Element) => control.getAttribute('aria-label') ?? (this.words(control) || this.words(control.closest('label')));

  private subject = (control: Element) => this.words(control.closest('tr, .line')?.querySelector('td, th, .row') ?? document.querySelector('main h1'));

  /** Whether this is the first control of its kind: the frame is the same on all pages, and a page's head on all its tabs. */
  private isNew(control: Element, kind: string) {
    const scope = control.closest('main .head') ? this.address.split('/').slice(0, 3).join('/') : control.closest('main') && !control.closest('thead') ? this.address : '';
    const key = `${scope} ${control.closest('tbody')?.parentElement?.getAttribute('aria-label')} ${kind}`;
    return !this.done.has(key) && Boolean(this.done.add(key));
  }

  private async perform(action: string, subject: string, act: () => void) {
    const outcome: Outcome = { action: `${this.address} ${action}`, subject, sent: [] };
    this.outcomes.push(outcome);
    act();
    await this.settle();
    const dialog = document.querySelector('dialog[open]');
    if (dialog) {
      const [cancel, main] = [...dialog.querySelectorAll<HTMLElement>('footer .room ~ button')];
      outcome.dialog = { title: this.words(dialog.querySelector('h2')), text: this.words(dialog.querySelector('.body > p')), button: this.words(main), confirms: main?.matches('.is-danger') ?? false };
      cancel.click();
      await this.settle(() => !dialog.isConnected);
    }
    document.querySelector<HTMLElement>(':popover-open')?.hidePopover();
    outcome.sent = this.sent.splice(0);
    await this.arrive();
  }

  private async items(open: () => void) {
    open();
    await this.settle(() => document.querySelector(':popover-open') !== null);
    return [...document.querySelectorAll<HTMLElement>(':popover-open button:not([aria-disabled])')];
  }

  private async menu(control: HTMLElement, open: () => void) {
    const name = (item: Element) => this.words(item.querySelector('span'));
    for (let item; control.isConnected && (item = (await this.items(open)).find(each => this.isNew(control, each.matches('[aria-checked]') && control.closest('thead') ? 'column' : name(each)))); ) {
      // It would end the visit.
      await this.perform(`${this.label(control)} > ${name(item)}`, this.subject(control), name(item) === 'Sign out' ? () => {} : item.click.bind(item));
    }
    document.querySelector<HTMLElement>(':popover-open')?.hidePopover();
    await this.settle();
  }

  /** All buttons, menus and checkboxes, also those that appear on the way. Links only lead to addresses. */
  async page(address: string) {
    this.address = address;
    await this.arrive();
    const kind = (control: Element) => (control.matches('.sort, .twist, .row, table input') ? control.className || control.closest('td, th')?.tagName : this.label(control));
    const next = () => [...document.querySelectorAll<HTMLElement>('.shell :is(button, summary, [type=checkbox]):not(:disabled, [popover] *)')].find(each => this.isNew(each, `control ${kind(each)}`));
    for (let control; (control = next()); ) {
      const click = control.click.bind(control);
      await (control.matches('[popovertarget]') ? this.menu(control, click) : this.perform(this.label(control), this.subject(control), click));
    }
    for (const target of document.querySelectorAll<HTMLElement>('[data-key]')) {
      const { key } = target.dataset;
      if (this.isNew(target, `key ${key}`)) {
        await this.perform(`key ${key}`, this.subject(target), () => document.body.dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true })));
      }
    }
    return this.outcomes.splice(0);
  }

  /** The context menus of the tree. */
  async tree() {
    for (const row of document.querySelectorAll<HTMLElement>('a.row:is([href^="#/guest/"], [href^="#/node/"])')) {
      await this.menu(row, () => row.dispatchEvent(new MouseEvent('contextmenu', { bubbles: true, cancelable: true })));
    }
    return this.outcomes.splice(0);
  }
}

const SCRIPTS = '**/console/assets/*.js';

type Walked = typeof window & { walker: Walker };

/** A walker for the page, which is loaded again with scripts that report their dynamic imports. */
export async function walkerOf(page: Page) {
  await page.unroute(SCRIPTS);
  await page.route(SCRIPTS, route => {
    const script = readFileSync(`target/classes${new URL(route.request().url()).pathname}`, 'utf8');
    return route.fulfill({ contentType: 'text/javascript', body: script.replace(/\bimport\([^)]*\)/g, '(window.walker?.track($&) ?? $&)') });
  });
  await page.reload();
  await page.locator('.shell').waitFor();
  // An import would first wait for its style sheets, unseen by the walker.
  const sheets = readdirSync('target/classes/console/assets').filter(name => name.endsWith('.css'));
  await Promise.all(sheets.map(name => page.addStyleTag({ url: `/console/assets/${name}` })));
  await page.evaluate(`void (window.walker = new (${Walker})())`);
  return {
    page: (address: string) => page.evaluate(wanted => (window as Walked).walker.page(wanted), address),
    tree: () => page.evaluate(() => (window as Walked).walker.tree()),
  };
}
