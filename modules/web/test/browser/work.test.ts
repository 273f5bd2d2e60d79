// What an administrator does with the console, in a real browser.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import type { Page } from 'playwright-core';
import { closeBrowser, visit, type Visit } from './visitor';

after(closeBrowser);

/** One visit, which must not leave an error in the browser's console. */
function story(name: string, hash: string, tell: (page: Page, visit: Visit) => Promise<void>, options: Parameters<typeof visit>[1] = {}) {
  test(name, async () => {
    const visited = await visit(hash, options);
    try {
      await tell(visited.page, visited);
      assert.deepEqual(visited.troubles, []);
    } finally {
      await visited.end();
    }
  });
}

const dialog = (page: Page) => page.getByRole('dialog');

story('a node that has joined asks for a password once', '#/', async page => {
  await page.route('**/cluster/status', route => route.fulfill({ json: { data: [{ type: 'node', name: 'node1', online: 1, local: 1 }] } }));
  await page.reload();
  await page.getByRole('button', { name: 'Join a cluster' }).click();
  await dialog(page).getByLabel('Join information').fill(Buffer.from('{"ipAddress":"10.0.0.1","fingerprint":"AA:BB","quorateToken":"secret"}').toString('base64'));
  await page.route('**/cluster/config/join', route => route.fulfill({ json: { data: 'UPID:node1:000004D2:00000000:6B2CFFCA:clusterjoin::root@pam:' } }));
  // The cluster knows no ticket of the node's.
  await page.route(/tasks\/.*\/status|access\/ticket/, route => route.fulfill({ status: 401, json: { data: null, message: 'permission denied - invalid PVE ticket' } }));
  const reloaded = page.waitForEvent('load');
  await dialog(page).getByRole('button', { name: 'Join', exact: true }).click();
  await reloaded;
  await page.getByLabel('Password').waitFor();
}, { user: 'root@pam' });

story('a shell of a node', '#/node/node2', async page => {
  await page.getByRole('link', { name: 'Shell' }).click();
  await page.getByText('mock login:').waitFor();
});

story('en français', '#/', async page => {
  await page.getByRole('link', { name: 'Vue d’ensemble' }).waitFor();
  await page.getByRole('heading', { name: /^Critique\s: 3\sproblèmes à traiter/ }).waitFor();
  assert.equal(await page.evaluate(() => document.documentElement.lang), 'fr');
}, { locale: 'fr-FR' });
