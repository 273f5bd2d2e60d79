// A guest's page and actions, for VMs and containers, and the list of guests.
import assert from 'node:assert/strict';
import { codedList } from '../mock/codedFields';
import { readFileSync } from 'node:fs';
import { after } from 'node:test';
import type { Page } from 'playwright-core';
import { Cluster, now } from '../mock/cluster';
import { withContainers } from '../mock/containers';
import { scenario, type stepsOf } from './steps';
import { closeBrowser } from './visitor';

after(closeBrowser);

type Steps = ReturnType<typeof stepsOf>;

const refresh = (page: Page) => page.evaluate(() => document.dispatchEvent(new Event('visibilitychange')));

const item = (page: Page, name: string) => page.getByRole('menuitem', { name: new RegExp(`^${name}`) }).click();

/** The open dialog must name its object and have sent nothing; then it is confirmed. */
async function confirmed({ dialog, sent, submit }: Steps, title: string, button: string, ...expected: [string, Record<string, string>?][]) {
  await dialog.getByRole('heading', { name: title, exact: true }).waitFor();
  assert.deepEqual(sent(), [], title);
  await submit(button, ...expected);
}

scenario('whatever interrupts a VM or a container is confirmed first', '#/guest/110', async steps => {
  const { page, main, go, click, sent, cluster } = steps;
  for (const [id, name, path, ownActions] of [['110', 'gitlab', '/nodes/node2/qemu/110', ['Reset']], ['150', 'proxy', '/nodes/node1/lxc/150', []]] as const) {
    await go(`#/guest/${id}`);
    await main.getByRole('heading', { name: `${name} ${id}` }).waitFor();
    for (const action of ['Reboot', ...ownActions, 'Pause']) {
      await click('Power actions');
      await item(page, action);
      await confirmed(steps, `${action} ${name} (${id})`, action, [`POST ${path}/status/${action === 'Pause' ? 'suspend' : action.toLowerCase()}`]);
    }
    await main.getByText(/^paused on node/).waitFor();
    await click('Resume');
    await click('Shut down');
    assert.deepEqual(sent(), [[`POST ${path}/status/resume`, {}]]);
    await confirmed(steps, `Shut down ${name} (${id})`, 'Shut down', [`POST ${path}/status/shutdown`]);
    await main.getByText(/^stopped on node/).waitFor();
    await click(`More: ${name}`);
    await item(page, 'Convert to template');
    await confirmed(steps, `Convert ${name} (${id}) to a template`, 'Convert to template', [`POST ${path}/template`]);
    await main.getByText(/^template on node/).waitFor();
    await click(`More: ${name}`);
    await item(page, 'Remove…');
    await steps.dialog.getByText(/32\sGiB on vmstore/).waitFor();
    await steps.press('Remove');
    await steps.dialog.getByText(`Type ${id} to confirm.`).waitFor();
    await steps.fill({ [`To confirm, type ${id}`]: id });
    await confirmed(steps, `Remove ${name} (${id})`, 'Remove', [`DELETE ${path}`, { purge: '1', 'destroy-unreferenced-disks': '1' }]);
    await page.waitForURL(/#\/guests$/);
    assert.ok(!cluster.guests.some(guest => guest.name === name));
  }
}, { cluster: withContainers() });

scenario('a failed shutdown offers a stop; unlocking and leaving HA are confirmed', '#/guest/105', async steps => {
  const { page, main, go, click } = steps;
  await click('Shut down');
  await steps.dialog.getByText('HA then keeps it stopped.').waitFor();
  await confirmed(steps, 'Shut down mail (105)', 'Shut down', ['POST /nodes/node3/qemu/105/status/shutdown']);
  await page.getByRole('button', { name: 'Force stop' }).click();
  await confirmed(steps, 'Stop mail (105)', 'Stop', ['POST /nodes/node3/qemu/105/status/stop']);
  await go('#/guest/106');
  await click('Shut down');
  await steps.press('Shut down');
  await steps.dialog.getByText('VM is locked (backup)').waitFor();
  await steps.press('Cancel');
  steps.sent();
  await click('More: files');
  await item(page, 'Unlock');
  await confirmed(steps, 'Unlock files (106)', 'Unlock', ['PUT /nodes/node1/qemu/106/config', { delete: 'lock', skiplock: '1' }]);
  await click('More: files');
  await item(page, 'Remove from HA');
  await confirmed(steps, 'Remove files (106) from HA', 'Remove from HA', ['DELETE /cluster/ha/resources/vm:106']);
  await main.getByText('not managed: the guest does not fail over').waitFor();
}, { user: 'root@pam' });

scenario('snapshots are taken, described, rolled back to, cloned and deleted', '#/guest/102/snapshots', async steps => {
  const { page, main, dialog, go, click, choose, fill, submit } = steps;
  const VM = '/nodes/node3/qemu/102';
  await click('Take snapshot');
  await fill({ Name: '1st' });
  await steps.press('Take snapshot');
  await dialog.getByText(/starting with a letter/).waitFor();
  await fill({ Name: 'with-ram', 'Include RAM': true });
  await submit('Take snapshot', [`POST ${VM}/snapshot`, { snapname: 'with-ram', vmstate: '1' }]);
  await main.getByText('RAM', { exact: true }).waitFor();
  await choose('Actions: with-ram', 'Edit…');
  await fill({ Description: '<b>before</b>' });
  await submit('Save', [`PUT ${VM}/snapshot/with-ram/config`, { description: '<b>before</b>' }]);
  await main.getByText('<b>before</b>').waitFor();
  await choose('Actions: before-v18', 'Rollback…');
  await confirmed(steps, 'Roll db-primary (102) back to before-v18', 'Roll back', [`POST ${VM}/snapshot/before-v18/rollback`, { start: '1' }]);
  await choose('Actions: with-ram', 'Delete…');
  await confirmed(steps, 'Delete the snapshot with-ram of db-primary (102)', 'Delete snapshot', [`DELETE ${VM}/snapshot/with-ram`]);
  await choose('Actions: before-v18', 'Clone…');
  await fill({ ID: '300', 'Target node': 'node1', 'Target storage': 'vmstore' });
  assert.equal(await dialog.getByRole('option', { name: /^local/ }).count(), 0, 'another node needs shared storage');
  await submit('Clone', [`POST ${VM}/clone`, { newid: '300', name: 'db-primary-copy', snapname: 'before-v18', target: 'node1', full: '1', storage: 'vmstore' }]);
  await page.waitForURL(/guest\/300$/);

  await go('#/guest/112');
  await steps.click('Clone…');
  await fill({ ID: '301' });
  await submit('Clone', ['POST /nodes/node1/qemu/112/clone', { newid: '301', name: 'debian-13-copy' }]);
  await page.waitForURL(/guest\/301$/);

  await go('#/guest/150');
  await choose('More: proxy', 'Clone…');
  await dialog.getByText(/Take a snapshot, or shut the container down first/).waitFor();
  await steps.press('Close');
  await click('Take snapshot');
  await fill({ Name: 'base' });
  assert.equal(await steps.field('Include RAM').count(), 0);
  await submit('Take snapshot', ['POST /nodes/node1/lxc/150/snapshot', { snapname: 'base' }]);
  await choose('More: proxy', 'Clone…');
  await fill({ ID: '302', Source: 'base' });
  await submit('Clone', ['POST /nodes/node1/lxc/150/clone', { newid: '302', hostname: 'proxy-copy', snapname: 'base', full: '1' }]);
}, { cluster: withContainers() });

scenario('a VM migrates live and a container by a restart, and the old node is left alone', '#/guest/104', async steps => {
  const { page, main, dialog, go, click, submit, cluster } = steps;
  await main.getByText('10.0.0.52').waitFor();
  await page.keyboard.press('m');
  await dialog.getByText("the bridge 'vmbr1' is not on node1").waitFor();
  await dialog.getByText(/The CD in ide2 is ejected first/).waitFor();
  await dialog.getByText(/about 41\ss at 1 Gbit/).waitFor();
  cluster.config('104').ide2 = 'local:iso/virtio-win.iso,media=cdrom';
  // In the order of sending: the refresh after the eject may arrive later than the migration's request.
  const calls: string[] = [];
  page.on('request', request => calls.push(`${request.method()} ${new URL(request.url()).pathname.replace('/api2/json', '')}`));
  await submit('Migrate', ['PUT /nodes/node2/qemu/104/config', { ide2: 'none,media=cdrom', digest: 'x' }], ['POST /nodes/node2/qemu/104/migrate', { target: 'node3', online: '1' }]);
  await main.getByText(/^running on node3/).waitFor();
  assert.deepEqual(calls.slice(calls.indexOf('POST /nodes/node2/qemu/104/migrate') + 1).filter(call => call.includes('/node2/qemu/104/')), []);

  await go('#/guest/150');
  await main.getByText('10.0.0.150').waitFor();
  let answer = () => {};
  const held = new Promise<void>(resolve => (answer = resolve));
  await page.route('**/lxc/150/migrate', route => held.then(() => route.fallback()));
  await click('Migrate');
  await dialog.getByText('Checking the target nodes…').waitFor();
  await dialog.getByRole('button', { name: 'Migrate' }).click();
  await dialog.getByText('Nothing was migrated yet.').waitFor();
  answer();
  await dialog.getByText("the bridge 'vmbr1' is not on node2").waitFor();
  await dialog.getByText(/shut down, and started again on the target node/).waitFor();
  await submit('Migrate', ['POST /nodes/node1/lxc/150/migrate', { target: 'node3', restart: '1' }]);
}, { cluster: withContainers() });

scenario('name, tags, pool and notes are edited, and the history tells and undoes changes', '#/guests', async steps => {
  const { main, dialog, go, click, choose, fill, submit, cluster } = steps;
  const CONFIG = 'PUT /nodes/node3/qemu/102/config';
  const entry = (number: number, diff: string) => ({ id: '102', number, time: now(), user: 'ops@pve', change: 'changed', diff });
  cluster.guest('100').pool = 'web';
  cluster.config('102').tags = 'prod;db';
  cluster.changes.unshift(entry(3, '-lock: snapshot\n+vmgenid: 1\n+snapstate: prepare\n'), entry(2, '-memory: 4096\n+memory: 8192\n'));
  await go('#/guest/102/history');
  await main.getByText(/^Memory: 4\sGiB → 8\sGiB$/).waitFor();
  assert.doesNotMatch(await main.getByRole('table').innerText(), /lock|vmgenid|snapstate/);
  await main.getByRole('row', { name: /Disk scsi0: 20\sGiB on vmstore → 32\sGiB.*cannot be undone/ }).waitFor();
  await click('Undo');
  await confirmed(steps, 'Undo a change to db-primary (102)', 'Undo', [CONFIG, { memory: '4096', digest: 'x' }]);

  await go('#/guest/102');
  await choose('More: db-primary', 'Name, tags, pool…');
  await fill({ Tags: 'prod erp', Pool: 'web' });
  await submit('Save', [CONFIG, { tags: 'prod;erp', digest: 'x' }], ['PUT /pools', { vms: '102', poolid: 'web', 'allow-move': '1' }]);

  await click('Edit');
  await fill({ Notes: 'mine' });
  cluster.config('102').description = 'theirs';
  await steps.press('Save');
  await dialog.getByText(/Someone else has changed the notes/).waitFor();
  await submit('Save', [CONFIG, { description: 'mine', digest: 'x' }]);
});

scenario('a guest on an offline node says so on every tab, and that node is asked nothing', '#/guests', async ({ page, main, go, cluster }) => {
  cluster.nodes[2].status = 'offline';
  cluster.guest('108').status = 'unknown';
  await refresh(page);
  await main.getByRole('row', { name: /dns-2/ }).getByRole('img', { name: 'unknown' }).waitFor();
  const before = cluster.requests.length;
  await go('#/guest/108');
  await main.getByText('It is not managed by HA, so it does not fail over.').waitFor();
  for (const tab of await main.getByRole('navigation').getByRole('link').all()) {
    await tab.click();
    await main.getByRole('heading', { name: 'Status unknown: node3 is offline' }).waitFor();
    await page.waitForFunction(() => !document.querySelector('main .skeleton'));
  }
  await go('#/console/108');
  await main.locator('.console').getByText('node3 is offline').waitFor();
  assert.deepEqual(cluster.requests.slice(before).filter(({ call }) => call.includes('/nodes/node3/')), []);
});

scenario('the placement of a stopped HA guest names no command for what a button does', '#/guests', async ({ page, main, go }) => {
  const next = codedList('next', 'why.idle-until-started', "HA takes no action until you run 'ha-manager set vm:105 --state started'", { sid: 'vm:105' });
  await page.route('**/ha/quorate/why/*', route => route.fulfill({ json: { data: { because: [], rules: [], nodes: [], probe: [], 'waits-for': [], ...next, past: [] } } }));
  await go('#/guest/105');
  await main.getByText('HA takes no action until you start the guest').waitFor();
});

scenario('a VM that cannot have snapshots is told why', '#/guest/102/snapshots', async ({ page, dialog, click }) => {
  await page.route('**/feature?feature=snapshot', route => route.fulfill({ json: { data: { hasFeature: 0 } } }));
  await click('Take snapshot');
  await dialog.getByText('A TPM state counts as a disk').waitFor();
});

scenario('who may only look is offered nothing else', '#/guest/102', async ({ main }) => {
  await main.getByText(/^32\sGiB on vmstore$/).waitFor();
  assert.equal(await main.getByRole('button', { name: /Shut down|Migrate|Add|Take snapshot|Edit|Undo|More/ }).count(), 0);
  assert.equal(await main.getByRole('link', { name: 'Console' }).count(), 0);
}, { user: 'reader@pve' });

scenario('many guests at once, with a result for each', '#/guests', async steps => {
  const { page, main, dialog, click, choose, fill, press, sent } = steps;
  const done = (name: string) => dialog.getByRole('listitem').filter({ hasText: name }).getByRole('img', { name: 'done' }).waitFor();
  for (const name of ['web-01', 'files', 'proxy', 'wiki']) {
    await main.getByLabel(`Select ${name}`).check();
  }
  await click('Shut down…');
  await dialog.getByText(/skipped: already stopped/).waitFor();
  assert.deepEqual(sent(), []);
  await press('Shut down');
  await dialog.getByText('The action failed for 1 guest').waitFor();
  await dialog.getByText('VM is locked (backup)').waitFor();
  await Promise.all(['web-01', 'proxy'].map(done));
  assert.deepEqual(sent().map(([call]) => call).sort(), ['lxc/150', 'qemu/100', 'qemu/106'].map(guest => `POST /nodes/node1/${guest}/status/shutdown`));
  await press('Cancel');

  await choose('More', 'Add tags…');
  await fill({ Tags: 'old' });
  await press('Add tags');
  await Promise.all(['web-01', 'files', 'proxy', 'wiki'].map(done));
  assert.deepEqual(sent().map(([, { tags }]) => tags), ['old', 'old', 'old', 'old']);
  await press('Close');

  await choose('More', 'Add to HA…');
  await press('Add to HA');
  await Promise.all(['proxy', 'wiki'].map(done));
  assert.deepEqual(sent().map(([, { sid, state }]) => `${sid} ${state}`).sort(), ['ct:150 stopped', 'ct:151 stopped']);
  await press('Close');

  await click('Back up…');
  await press('Back up');
  await page.waitForURL(/#\/task/);
}, { cluster: withContainers() });

scenario('of a thousand guests, only the rows in view are drawn and asked for; the export has all', '#/guests', async ({ page, main, click, cluster }) => {
  const column = async (name: string) => {
    await click('Columns: Guests');
    await page.getByRole('menuitemcheckbox', { name }).click();
  };
  await main.getByRole('link', { name: 'web-01' }).waitFor();
  await column('IP addresses');
  await main.getByRole('row', { name: /web-01.*10\.0\.0\.52/ }).waitFor();
  await main.evaluate(box => (box.scrollTop = box.scrollHeight));
  await main.getByRole('row', { name: /guest-999.*10\.0\.0\.52/ }).waitFor();
  assert.ok((await main.getByRole('row').count()) < 100);
  assert.ok(cluster.requests.filter(({ call }) => call.endsWith('/config')).length < 200);

  await click('Uptime');
  await click('Uptime');
  await main.getByRole('row').nth(1).getByText('guest-999').waitFor();
  await main.getByLabel('Select all').check();
  await main.getByText('1000 guests selected').waitFor();
  const saved = page.waitForEvent('download');
  await click('Columns: Guests');
  await page.getByRole('menuitem', { name: 'Export as CSV' }).click();
  const lines = readFileSync(await (await saved).path(), 'utf8').trim().split('\r\n');
  assert.deepEqual([lines.length, lines[0]], [1001, '"Name","ID","Status","Node","HA","Tags","CPU","Memory","Uptime"']);
}, { cluster: new Cluster(1000) });

scenario('notes show task lists, and HTML as it was written', '#/guests', async ({ main, go, cluster }) => {
  const written = 'R&D &#35; <b>bold</b> <script>alert(1)</script>';
  cluster.config('102').description = `- [x] backup\n- [ ] upgrade\n\n[link](javascript:void) ${written}`;
  await go('#/guest/102');
  const notes = main.locator('.markdown');
  await notes.waitFor();
  assert.deepEqual(await notes.locator('li').allInnerTexts(), ['☑ backup', '☐ upgrade']);
  assert.equal(await notes.locator('p').innerText(), `link ${written}`);
  assert.equal(await notes.locator('a, b, script').count(), 0);
});

scenario('charts keep their period in the address, and say when there is nothing to draw', '#/storage/local?node=node2', async ({ page, main, go, click }) => {
  const pressed = (name: string) => main.getByRole('button', { name, pressed: true }).waitFor();
  await pressed('Day');
  await click('Year');
  assert.match(page.url(), /local\?node=node2&time=year$/);
  await page.reload();
  await pressed('Year');
  await go('#/guest/150?time=week');
  await pressed('Week');
  await main.locator('.u-over').nth(3).hover();
  await main.getByRole('figure').nth(3).getByText(/, \d\d:\d\d/).waitFor();
  const range = () => main.locator('.canvas').first().getAttribute('aria-label');
  const week = await range();
  await page.mouse.down();
  await main.locator('.u-over').nth(3).hover({ position: { x: 20, y: 20 } });
  await page.mouse.up();
  await main.getByRole('button', { name: 'Reset zoom' }).first().waitFor();
  assert.notEqual(await range(), week);
  await click('Day');
  await main.getByRole('img', { name: /^\d\d:\d\d – \d\d:\d\d$/ }).first().waitFor();
  assert.equal(await main.getByRole('button', { name: 'Reset zoom' }).count(), 0);
  await go('#/guest/111');
  await main.getByText('The guest is not running, and no usage is recorded for this period.').waitFor();

  await page.route('**/rrddata*', route => route.fulfill({ status: 501, json: { data: null, message: 'not implemented' } }));
  await go('#/node/node2?time=week');
  await main.getByRole('figure').filter({ hasText: 'CPU' }).getByText('36%').waitFor();
  await main.getByRole('button', { name: 'Week' }).waitFor({ state: 'detached' });
}, { cluster: withContainers(), locale: 'en-US' });

scenario('slow answers: a submission waits for its list, a left page drops its requests, and a late failure is told once', '#/guest/111/hardware', async ({ page, main, dialog, go, click, choose, fill, press, submit, sent }) => {
  await choose('Actions: Disk scsi0', 'Resize…');
  await fill({ 'New size': '+1G' });
  await dialog.getByText('= 33 GiB.').waitFor();
  await submit('Resize', ['PUT /nodes/node3/qemu/111/resize', { disk: 'scsi0', size: '+1G', digest: 'x' }]);

  let answer = () => {};
  const hold = () => new Promise<void>(resolve => (answer = resolve));
  const listed = hold();
  await page.route('**/node3/storage', route => listed.then(() => route.fallback()));
  await choose('Add: Hardware', 'cloud-init');
  await press('Add');
  answer();
  await dialog.waitFor({ state: 'detached' });
  assert.match(JSON.stringify(sent()), /vmstore:cloudinit/);

  await page.route('**/node3/qemu/102/**', () => {});
  const [hanging] = await Promise.all([page.waitForRequest('**/node3/qemu/102/**'), go('#/guest/102/hardware')]);
  await Promise.all([page.waitForEvent('requestfailed', { predicate: request => request === hanging, timeout: 20_000 }), go('#/guest/104')]);

  const refused = hold();
  await page.route('**/104/migrate', route => (route.request().method() === 'GET' ? route.fallback() : refused.then(() => route.fulfill({ status: 500, json: { message: 'no route' } }))));
  await main.getByText(/^running on node2/).waitFor();
  await click('Migrate');
  await dialog.getByRole('radio', { checked: true }).waitFor();
  await press('Migrate');
  await press('Close');
  await dialog.waitFor({ state: 'detached' });
  answer();
  await page.locator('.failures').getByText('erp-app (104): no route').waitFor();
  assert.equal(await page.locator('.failures .message').count(), 1);
});
