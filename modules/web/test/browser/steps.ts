// The steps of filling in dialogs, and the requests that they send.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Locator } from 'playwright-core';
import { visit, type Visit } from './visitor';

/** Text for inputs, the value for lists, a boolean for checkboxes. */
export const fillerOf = (dialog: Locator) => async (values: Record<string, string | boolean>) => {
  for (const [label, value] of Object.entries(values)) {
    const input = dialog.getByLabel(label, { exact: true });
    await (typeof value === 'boolean' ? input.setChecked(value) : (await input.evaluate(element => element.tagName)) === 'SELECT' ? input.selectOption(value) : input.fill(value));
  }
};

export function stepsOf({ page, cluster }: Visit) {
  const main = page.locator('main');
  const dialog = page.getByRole('dialog');
  const field = (label: string) => dialog.getByLabel(label, { exact: true });
  const press = (name: string) => dialog.getByRole('button', { name, exact: true }).last().click();
  let seen = 0;
  /** The changing requests since the last call, each as ["VERB /path", parameters]. */
  const sent = () => {
    const fresh = cluster.requests.slice(seen);
    seen += fresh.length;
    return fresh.filter(({ call }) => !call.startsWith('GET') && call !== 'POST /access/ticket').map(({ call, parameters }) => [decodeURIComponent(call), parameters] as const);
  };
  return {
    page,
    cluster,
    main,
    dialog,
    field,
    press,
    sent,
    go: (hash: string) => page.evaluate(wanted => void (location.hash = wanted), hash),
    click: (name: string) => main.getByRole('button', { name, exact: true }).click(),
    async choose(menu: string, item: string) {
      await main.getByRole('button', { name: menu, exact: true }).click();
      await page.getByRole('menuitem', { name: item }).click();
    },
    fill: fillerOf(dialog),
    /** Submits the dialog, which must close and have sent these requests. */
    async submit(button: string, ...expected: [string, Record<string, string>?][]) {
      await press(button);
      await dialog.waitFor({ state: 'detached' });
      assert.deepEqual(sent(), expected.map(([call, parameters = {}]) => [call, parameters]));
    },
  };
}

/** A test of one visit, which must not leave an error in the browser's console. */
export function scenario(name: string, hash: string, play: (steps: ReturnType<typeof stepsOf>) => Promise<void>, options: Parameters<typeof visit>[1] = {}) {
  test(name, async () => {
    const visited = await visit(hash, options);
    try {
      await play(stepsOf(visited));
      assert.deepEqual(visited.troubles, []);
    } finally {
      await visited.end();
    }
  });
}
