// An administrator's first day, in the console of real nodes: bin/test-console brings them up.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';
import type { Locator, Page } from 'playwright-core';
import { closeBrowser, openBrowser } from '../browser/visitor';

/** Under load a node takes its time to start. */
const PATIENCE_MS = 120_000;

/** Between two questions to a guest. */
const AGAIN_MS = 2000;

const FIRST_PORT = 8006;

/** Boots in seconds and answers on its serial port. */
const SYSTEM = '-kernel /mnt/shared/heartbeat/vmlinuz -initrd /mnt/shared/heartbeat/initrd.gz -append "console=ttyS0 quiet panic=1 hb.name=first"';

const password = readFileSync(process.env.LAB_PASSWORD ?? '../../.lab/password', 'utf8').trim();
const lab = (...command: string[]) => execFileSync('../../lab', command, { encoding: 'utf8' });

after(closeBrowser);

const dialog = (page: Page) => page.getByRole('dialog');
const go = (page: Page, hash: string) => page.evaluate(wanted => (location.hash = wanted), hash);
const seen = (locator: Locator) => locator.first().waitFor();

async function signIn(page: Page) {
  await page.getByLabel('User', { exact: true }).fill('root');
  await page.getByLabel('Password').fill(password);
  await page.keyboard.press('Enter');
  await page.locator('.shell').waitFor();
}

/** The console as node N serves it, with root signed in. */
async function at(node: number): Promise<Page> {
  const context = await (await openBrowser()).newContext({ ignoreHTTPSErrors: true, locale: 'en-GB', viewport: { width: 1400, height: 900 } });
  const page = await context.newPage();
  page.setDefaultTimeout(PATIENCE_MS);
  await page.goto(`https://127.0.0.1:${FIRST_PORT - 1 + node}/`);
  await signIn(page);
  return page;
}

/** Runs a command in a node, and gives what it printed. */
const on = (node: string, command: string) => lab('exec', node, '--', 'sh', '-c', command);

async function join(page: Page, information: string, node: number) {
  await page.getByRole('button', { name: 'Join a cluster' }).click();
  await dialog(page).getByLabel('Join information').fill(information);
  await seen(dialog(page).getByText(/Peer address:/));
  await dialog(page).getByLabel(/Cluster network address/).fill(`10.70.0.${node}`);
  await dialog(page).getByLabel('Redundant address (link 1)').fill(`10.70.1.${node}`);
  // Certificate and tickets are the cluster's from now on.
  const reloaded = page.waitForEvent('load');
  await dialog(page).getByRole('button', { name: 'Join' }).click();
  await reloaded;
  await signIn(page);
}

async function joinInformation(page: Page): Promise<string> {
  await page.getByRole('button', { name: 'Add a node' }).click();
  const text = dialog(page).getByLabel('Join information');
  await page.waitForFunction(() => document.querySelector<HTMLTextAreaElement>('dialog textarea')?.value);
  const information = await text.inputValue();
  await dialog(page).getByRole('button', { name: 'Close' }).first().click();
  return information;
}

test('three hosts become a cluster, and a guest survives the loss of its node', async context => {
  // One scenario: each step needs the state that the one before left, so the first failure ends it.
  const step = async (name: string, body: () => Promise<void>) => {
    let passed = false;
    await context.test(name, async () => {
      await body();
      passed = true;
    });
    assert.ok(passed, `the steps after '${name}' cannot run`);
  };

  const one = await at(1);
  await step('a cluster is created', async () => {
    await seen(one.getByText('This is a standalone node.'));
    await one.getByRole('button', { name: 'Create a cluster' }).click();
    await dialog(one).getByLabel('Name').fill('lyon');
    await dialog(one).getByLabel(/Cluster network address/).fill('10.70.0.1');
    await dialog(one).getByLabel('Redundant address (link 1)').fill('10.70.1.1');
    await dialog(one).getByRole('button', { name: 'Create' }).click();
    await seen(one.getByText(/quorate with 1 of 1 node/));
  });

  const two = await at(2);
  await step('a second node joins, and a witness gives the third vote', async () => {
    await join(two, await joinInformation(one), 2);
    await seen(two.getByText(/quorate with 2 of 2 nodes/));
    on('node3', 'corosync-qnetd-certutil -i >/dev/null; corosync-qnetd');
    await one.getByRole('button', { name: 'Add a QDevice…' }).click();
    await dialog(one).getByLabel(/QNetd host/).fill('10.70.3.3');
    await dialog(one).getByRole('button', { name: 'Next' }).click();
    for (let round = 0; round < 2; round++) {
      const command = await dialog(one).getByLabel('Command to run').inputValue();
      await dialog(one).getByLabel('Output').fill(on('node3', command));
      await dialog(one).getByRole('button', { name: 'Next' }).click();
      await one.waitForFunction(before => document.querySelector<HTMLTextAreaElement>('dialog textarea')?.value !== before, command);
    }
    await seen(one.getByText('the QDevice 10.70.3.3 votes'));
    await seen(one.getByText('quorate with 2 of 2 nodes; tolerates 1 node failure'));
  });

  await step('a third node joins', async () => {
    on('node3', 'kill $(pidof corosync-qnetd)');
    const three = await at(3);
    await join(three, await joinInformation(one), 3);
    await three.close();
    await seen(one.getByText(/quorate with 3 of 3 nodes/));
    // The storage that all share, and the fence devices.
    lab('up');
  });

  await step('a guest made on one node is seen on the others', async () => {
    await go(one, '#/storage');
    await seen(one.getByRole('link', { name: 'shared' }));
    await one.getByRole('button', { name: 'Create VM' }).click();
    await dialog(one).getByLabel('Name').fill('first');
    await dialog(one).getByLabel('Network boot').check();
    await dialog(one).getByLabel('Node', { exact: true }).selectOption('node1');
    await dialog(one).getByLabel('Memory, GiB').fill('0.125');
    await dialog(one).getByLabel('Disk, GiB').fill('1');
    await dialog(one).getByLabel('Start after creation').uncheck();
    const made = two.getByRole('navigation', { name: 'Nodes and guests' }).getByRole('link', { name: /first/ });
    await dialog(one).getByRole('button', { name: 'Create' }).click();
    await seen(one.getByRole('heading', { name: /^first/ }));
    const began = Date.now();
    await made.waitFor();
    context.diagnostic(`the other node's page showed the guest ${Date.now() - began} ms after the first one's`);
  });

  await step('it gets a system, starts, and answers in its console', async () => {
    await one.getByRole('button', { name: 'Add: Hardware' }).click();
    await one.getByRole('menuitem', { name: /Other option/ }).click();
    await dialog(one).getByLabel('Option').fill('args');
    await dialog(one).getByLabel('Value').fill(SYSTEM);
    await dialog(one).getByRole('button', { name: 'Save' }).click();
    await dialog(one).waitFor({ state: 'detached' });
    await one.getByRole('button', { name: 'Start', exact: true }).click();
    await seen(one.getByText(/^running on node1/));
    await one.getByRole('link', { name: 'Console' }).click();
    await one.locator('canvas').waitFor();
    await one.getByRole('button', { name: 'Serial console' }).click();
    await one.locator('.xterm').waitFor();
    await one.waitForFunction(() => !document.querySelector('[role=status]')?.textContent);
    // It hears nothing before it has started.
    for (let asked = 0; !(await one.getByText(/STATUS/).first().isVisible()); asked++) {
      assert.ok(asked < PATIENCE_MS / AGAIN_MS, 'the guest does not answer on its serial console');
      await one.keyboard.type('status\n');
      await one.waitForTimeout(AGAIN_MS);
    }
  });

  await step('a node has a shell', async () => {
    await go(one, '#/node/node2');
    await one.getByRole('link', { name: 'Shell' }).click();
    await one.locator('.xterm').waitFor();
    await one.waitForFunction(() => !document.querySelector('[role=status]')?.textContent);
    await one.keyboard.type('echo shell of $(hostname)\n');
    await seen(one.getByText('shell of node2'));
  });

  await step('a node is emptied: its guest moves while it runs, and comes back', async () => {
    await go(one, '#/node/node1');
    await one.getByRole('button', { name: 'Enter maintenance mode…' }).click();
    await dialog(one).getByRole('button', { name: 'Enter maintenance mode' }).click();
    await go(two, '#/guest/100');
    await seen(two.getByText(/^running on node[23]/));
    await one.getByRole('button', { name: 'Exit maintenance mode' }).click();
    await seen(two.getByText(/^running on node1/));
  });

  await step('a guest moves live', async () => {
    await two.getByRole('button', { name: 'Migrate…' }).click();
    await dialog(two).getByLabel('to node3').check();
    await dialog(two).getByRole('button', { name: 'Migrate' }).click();
    await seen(two.getByText(/^running on node3/));
    await dialog(two).waitFor({ state: 'detached' });
  });

  await step('the power of its node fails, and it runs again elsewhere', async () => {
    lab('power', 'node3', 'off');
    await seen(two.getByText(/^running on node[12]/));
    await go(two, '#/incidents');
    // It was lost for a moment too when it joined.
    await two.getByRole('row').filter({ hasText: 'currently offline' }).getByRole('link', { name: 'node3', exact: true }).click();
    await seen(two.getByRole('heading', { name: /Its guest failed over/ }));
    await seen(two.getByText('to fence'));
  });
  assert.match(on('node1', 'ha-manager status'), /vm:100/);
});
