// What an administrator does with the console, in a real browser.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import type { Locator, Page } from 'playwright-core';
import { evidence } from '../mock/cluster';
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
const gone = (locator: Locator) => locator.waitFor({ state: 'detached' });

story('a loss is told from its guest and from the first page, second by second', '#/', async (page, { cluster }) => {
  await page.getByRole('link', { name: /node1 failed/ }).click();
  await page.getByRole('heading', { name: /^node1 stopped responding. Its 3 guests failed over in about \d+/ }).waitFor();
  await page.getByText('to fence').waitFor();
  await page.getByText('bmc1: 2 of 2; reported by node2').waitFor();
  await page.getByRole('row', { name: /^db-primary 102 node3/ }).waitFor();
  await page.evaluate(() => (location.hash = '#/guest/102'));
  await page.getByRole('link', { name: 'View incident' }).click();
  await page.getByText('to schedule').waitFor();
  cluster.losses.push({ node: 'node2', member: 0, evidence: evidence(Date.now()).slice(0, 1), history: [] });
  await page.getByRole('link', { name: 'All incidents' }).click();
  await page.locator('main').getByRole('link', { name: 'node2', exact: true }).click();
  await page.getByRole('heading', { name: 'node2 has failed and is not fenced yet.' }).waitFor();
});

story('a rule, refused at its fields and then made', '#/ha', async page => {
  await page.getByRole('button', { name: 'Add a rule' }).click();
  await dialog(page).getByLabel('Name').fill('web-apart');
  await dialog(page).getByRole('button', { name: 'Add' }).click();
  await dialog(page).getByText('name at least one guest').waitFor();
  await dialog(page).getByLabel('web-01').check();
  await dialog(page).getByLabel('web-02').check();
  await dialog(page).getByRole('button', { name: 'Add' }).click();
  await page.getByText('anti-affinity: web-01 and web-02').waitFor();
});

story('a fence device is added and asked, and HA disarmed for a while', '#/ha', async (page, { cluster }) => {
  await page.getByText('node3 has no fence device').waitFor();
  await page.getByRole('button', { name: 'Add a fence device' }).click();
  await dialog(page).getByLabel('Device address').fill('10.0.0.103');
  await dialog(page).getByRole('button', { name: 'Add' }).click();
  await dialog(page).getByText('the device asks for one').waitFor();
  await dialog(page).getByLabel('Password').fill('hush');
  await dialog(page).getByRole('button', { name: 'Add' }).click();
  await page.getByRole('button', { name: 'Actions: bmc-node3' }).click();
  await page.getByRole('menuitem', { name: /^Test/ }).click();
  await page.getByText('node3 is powered on').waitFor();
  assert.deepEqual(cluster.devices.at(-1)?.nodes, ['node3']);
  await page.getByRole('button', { name: 'Disarm HA…' }).click();
  await dialog(page).getByRole('button', { name: 'Disarm' }).click();
  await page.getByText(/disarmed until/).waitFor();
  await page.getByRole('button', { name: 'Arm HA', exact: true }).click();
  await gone(page.getByText(/disarmed until/));
}, { user: 'root@pam' });

story('a node that has joined asks for a password once', '#/', async page => {
  await page.route('**/cluster/status', route => route.fulfill({ json: { data: [{ type: 'node', name: 'node1', online: 1, local: 1 }] } }));
  await page.reload();
  await page.getByRole('button', { name: 'Join a cluster' }).click();
  await dialog(page).getByLabel('Join information').fill(Buffer.from('{"ipAddress":"10.0.0.1","fingerprint":"AA:BB","quorateToken":"secret"}').toString('base64'));
  await page.route('**/cluster/config/join', route => route.fulfill({ json: { data: 'UPID:node1:000004D2:00000000:6B2CFFCA:clusterjoin::root@pam:' } }));
  // The cluster knows no ticket of the node's.
  await page.route('**/tasks/*/status', route => route.fulfill({ status: 401, json: { data: null, message: 'permission denied - invalid PVE ticket' } }));
  const reloaded = page.waitForEvent('load');
  await dialog(page).getByRole('button', { name: 'Join', exact: true }).click();
  await reloaded;
  await page.getByLabel('Password').waitFor();
}, { user: 'root@pam' });

story('a whole site fails, as a question', '#/what-if', async page => {
  await page.getByLabel('site lyon').check();
  await page.getByText('If node1 and node2 fail together now').waitFor();
  await page.getByLabel('node2', { exact: true }).uncheck();
  await page.getByText('If node1 fails now').waitFor();
});

story('a shell of a node, and a probe', '#/node/node2', async (page, { cluster }) => {
  await page.getByRole('link', { name: 'Shell' }).click();
  await page.getByText('mock login:').waitFor();
  await page.evaluate(() => (location.hash = '#/ha'));
  await page.getByRole('button', { name: 'Add a health probe' }).click();
  await dialog(page).getByLabel('Probe type').selectOption('http');
  await dialog(page).getByLabel('Address').fill('http://10.0.0.1/health');
  await dialog(page).getByRole('button', { name: 'Add' }).click();
  await page.getByText('http://10.0.0.1/health').waitFor();
  assert.deepEqual(cluster.probes.at(-1), { sid: 'vm:100', check: 'http://10.0.0.1/health' });
});

story('en français', '#/', async page => {
  await page.getByRole('link', { name: 'Vue d’ensemble' }).waitFor();
  await page.getByRole('heading', { name: /^Critique\s: 3\sproblèmes à traiter/ }).waitFor();
  assert.equal(await page.evaluate(() => document.documentElement.lang), 'fr');
}, { locale: 'fr-FR' });
