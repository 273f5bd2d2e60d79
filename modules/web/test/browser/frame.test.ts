// The frame around the pages: banner, stale values, errors, login, header, tree and drawer.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import type { Locator, Page, Route } from 'playwright-core';
import { Cluster, now } from '../mock/cluster';
import { report } from '../mock/health';
import { logs } from '../mock/tasks';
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

const API = '**/api2/json/**';

const dialog = (page: Page) => page.getByRole('dialog');
const treeOf = (page: Page) => page.getByRole('navigation', { name: 'Nodes and guests' });
const drawerOf = (page: Page) => page.getByRole('region', { name: 'Recent tasks' });
const gone = (locator: Locator) => locator.waitFor({ state: 'detached' });
const go = (page: Page, hash: string) => page.evaluate(wanted => (location.hash = wanted), hash);
const refresh = (page: Page) => page.evaluate(() => document.dispatchEvent(new Event('visibilitychange')));
const answer = (data: unknown) => (route: Route) => route.fulfill({ json: { data } });
const refuse = (status: number, message: string) => (route: Route) => route.fulfill({ status, json: { data: null, message } });
const focusedText = (page: Page) => page.evaluate(() => document.activeElement?.textContent ?? '');

async function userMenu(page: Page, choice: string) {
  await page.getByRole('banner').getByRole('button', { name: /@/ }).click();
  await page.getByRole('menuitem', { name: choice }).click();
}

/** How many signs have the colour of "all is well". */
const greenSigns = (page: Page) =>
  page.evaluate(() => {
    const sample = document.body.appendChild(Object.assign(document.createElement('i'), { className: 'ok' }));
    const green = getComputedStyle(sample).color;
    sample.remove();
    return [...document.querySelectorAll('.icon')].filter(icon => getComputedStyle(icon).color === green).length;
  });

const members = (quorate: number) => [
  { type: 'cluster', name: 'lyon', quorate },
  ...['10.0.0.1', '10.0.0.2', 'fd00::3'].map((ip, index) => ({ type: 'node', name: `node${index + 1}`, ip, online: Number(quorate || !index), local: Number(!index) })),
];

story('a node that fails or hangs is named, and nothing stays green', '#/tasks', async page => {
  const banner = page.getByRole('alert').filter({ hasText: 'No connection to node1.' });
  await page.route('**/cluster/status', answer(members(1)));
  await page.clock.install();
  await page.reload();
  await page.getByRole('cell', { name: /erp-app/ }).waitFor();
  assert.ok((await greenSigns(page)) > 10);

  await page.route(/api2|assets/, route => route.abort());
  await refresh(page);
  await banner.waitFor();
  assert.deepEqual(await banner.getByRole('link').evaluateAll(links => links.map(link => link.getAttribute('href'))), ['https://10.0.0.2:8006/#/tasks', 'https://[fd00::3]:8006/#/tasks']);
  assert.equal(await greenSigns(page), 0);
  assert.equal(await page.getByRole('banner').getByText(/attention/).count(), 0);
  await page.unroute(/api2|assets/);
  await gone(banner);

  const held: Route[] = [];
  await page.route(API, route => void held.push(route));
  await refresh(page);
  await page.clock.runFor(11_000);
  await banner.waitFor();
  assert.equal(await greenSigns(page), 0);
  assert.equal(await page.getByRole('banner').getByText(/attention/).count(), 0);
  await Promise.allSettled(held.map(route => route.continue()));
  await page.unroute(API);
  await gone(banner);
});

story('one failed or slow answer dims only its own values, and tells their age', '#/tasks/log', async page => {
  const note = page.locator('main').getByText(/These values are .* old/);
  await page.getByRole('cell', { name: /failed to start/ }).waitFor();
  await page.route('**/cluster/log*', refuse(500, 'the log is unreadable'));
  await refresh(page);
  await note.getByText('The log is unreadable').waitFor();
  assert.equal(await page.getByRole('cell', { name: /failed to start/ }).evaluate(cell => getComputedStyle(cell).color), await page.locator('.drawer .dim').first().evaluate(dim => getComputedStyle(dim).color));
  assert.ok((await greenSigns(page)) > 0);
  await page.unroute('**/cluster/log*');
  await note.getByRole('button', { name: 'Try again' }).evaluateAll(buttons => buttons.forEach(button => (button as HTMLElement).click()));
  await gone(note);
  await page.route('**/cluster/log*', () => {});
  await refresh(page);
  await note.getByText('The node is slow to respond.').waitFor();
  assert.equal(await page.locator('.banner').count(), 0);
});

story('cached values are marked on return, and the node is blamed only when it is late', '#/tasks/log', async page => {
  const row = page.getByRole('cell', { name: /failed to start/ });
  const [mark, blame] = [page.getByText(/Refreshing values that are .* old/), page.locator('main .stale-note:visible')];
  await row.waitFor();
  await go(page, '#/guests');
  await gone(row);
  await page.route('**/cluster/log*', () => {});
  await page.clock.install();
  await page.clock.pauseAt(Date.now() + 360_000);
  await go(page, '#/tasks/log');
  await mark.waitFor();
  await page.clock.runFor(2000);
  await page.locator('main.is-stale').waitFor();
  assert.equal(await page.locator('main').getByText(/These values/).count(), 0);
  await page.clock.runFor(6000);
  await blame.getByText('The node is slow to respond.').waitFor();
  await gone(mark);
});

story('maintenance and a lost quorum are told on every page', '#/tasks', async (page, { cluster }) => {
  const banner = page.locator('.banner');
  const stuck = { id: 'ha/maintenance-stuck:vm:104', check: 'ha', status: 'warning' as const, title: "vm:104 blocks the maintenance of node node2: ide2: 'local:iso/a.iso' is on local storage: eject it first", 'title-coded': { code: 'finding.ha.maintenance-stuck', text: "vm:104 blocks the maintenance of node node2: ide2: 'local:iso/a.iso' is on local storage: eject it first", args: { sid: 'vm:104', node: 'node2', reason: { code: 'migration.drive-obstacle', text: "ide2: 'local:iso/a.iso' is on local storage: eject it first", args: { key: 'ide2', reason: { code: 'migration.local-image', text: '', args: { volume: 'local:iso/a.iso' } } } } } }, remedy: 'Remove the obstacle.', effects: [], node: 'node2', vmid: '104' };
  await page.route('**/cluster/resources', answer([...cluster.guests, ...cluster.nodes.map(row => ({ ...row, hastate: row.node === 'node2' ? 'maintenance' : 'online' }))]));
  await page.route('**/quorate/health', answer(report([stuck])));
  await refresh(page);
  await banner.getByText('node2 is in maintenance mode.').waitFor();
  await banner.getByText(/Maintenance is stuck\. \S+ \(104\) blocks .* is on local storage/).waitFor();
  await banner.getByRole('button', { name: 'Eject CD…' }).waitFor();
  await treeOf(page).getByRole('link', { name: /node2 in maintenance/ }).waitFor();
  await page.getByRole('banner').getByRole('link', { name: '1 needs attention' }).waitFor();

  await page.route('**/cluster/resources', answer([...cluster.guests, ...cluster.nodes.map(row => ({ ...row, status: row.node === 'node1' ? 'online' : 'offline' }))]));
  await page.route('**/cluster/status', answer(members(0)));
  await refresh(page);
  for (const hash of ['#/guests', '#/guest/100', '#/nowhere']) {
    await go(page, hash);
    await banner.getByText(/No quorum on node1\. Nothing can be started or changed, and this node holds its HA guests/).waitFor();
  }
  await banner.getByText(/node2 and node3 are unreachable/).waitFor();
  await page.getByRole('button', { name: 'Create VM' }).click();
  await dialog(page).getByText('Without quorum').waitFor();
});

story('a failure stays on its page, or goes to the drawer if the user has left', '#/guest/111', async page => {
  const start = page.locator('main').getByRole('button', { name: 'Start', exact: true });
  const failure = page.getByRole('alert').filter({ hasText: 'no room' });
  await page.route('**/status/start', refuse(500, 'no room'));
  await start.click();
  const [box, main] = [await failure.boundingBox(), await page.locator('main').boundingBox()];
  assert.ok(box && main && box.y + box.height <= main.y + 1, 'it covers nothing');
  await go(page, '#/tasks');
  await gone(failure);

  await go(page, '#/guest/111');
  let leave = () => {};
  const left = new Promise<void>(done => (leave = done));
  await page.route('**/status/start', route => left.then(() => refuse(500, 'no room')(route)));
  await start.click();
  await go(page, '#/tasks');
  await page.getByRole('heading', { name: /^Recent tasks/ }).waitFor();
  leave();
  await drawerOf(page).getByRole('alert').getByRole('button', { name: 'Dismiss' }).click();
  await gone(failure);

  await go(page, '#/guest/111');
  await start.click();
  await failure.waitFor();
  await page.unroute('**/status/start');
  await start.click();
  await gone(failure);
});

story('an expired login keeps the dialog and its text, unless another user signs in', '#/guest/102', async (page, { cluster }) => {
  const signIn = page.getByRole('dialog', { name: 'Your session has expired' });
  await page.route(API, async route => (route.request().url().match(/access\/(ticket|domains)/) || (await page.context().cookies()).length ? route.continue() : refuse(401, 'no ticket')(route)));
  await page.getByRole('button', { name: 'Create VM' }).click();
  const name = page.getByLabel('Name', { exact: true });
  await name.fill('half-typed');
  await page.context().clearCookies();
  await refresh(page);
  await signIn.waitFor();
  await page.keyboard.press('Escape');
  await page.keyboard.press('Escape');
  await signIn.getByLabel('Password').fill('secret');
  await page.keyboard.press('Enter');
  await gone(signIn);
  assert.equal(await name.inputValue(), 'half-typed');
  await page.keyboard.press('Escape');

  // The action that met the refusal is carried out afterwards, once.
  await go(page, '#/guest/111');
  await page.route('**/status/start', route => page.context().clearCookies().then(() => refuse(401, 'no ticket')(route)), { times: 1 });
  await page.locator('main').getByRole('button', { name: 'Start', exact: true }).click();
  await signIn.getByLabel('Password').fill('secret');
  await page.keyboard.press('Enter');
  await treeOf(page).getByRole('link', { name: /^running 111/ }).waitFor();
  assert.equal(cluster.requests.filter(({ call }) => call.endsWith('/status/start')).length, 1);

  await page.context().clearCookies();
  await refresh(page);
  await signIn.getByLabel('User').fill('reader');
  await signIn.getByLabel('Password').fill('secret');
  await page.keyboard.press('Enter');
  await page.getByRole('button', { name: 'reader@pve' }).waitFor();
  assert.match(page.url(), /#\/$/);
  await page.unrouteAll({ behavior: 'ignoreErrors' });
});

story('a limited user lands on the guests, and is told of a lost quorum too', '#/tasks', async (page, { cluster }) => {
  await page.route('**/access/permissions', answer({ '/vms/100': { 'VM.Audit': 0, 'VM.Console': 0, 'Datastore.Audit': 0, 'Pool.Audit': 0 } }));
  await page.route('**/access/ticket', async route => answer({ ...(await (await route.fetch()).json()).data, cap: { vms: { 'VM.Audit': 1 } } })(route));
  await page.route('**/quorate/changes*', route => (route.request().url().includes('after') ? undefined : answer({ after: 1, node: 'node1', quorate: 0 })(route)));
  await page.reload();
  await page.getByText('No quorum on node1.').waitFor();
  cluster.requests.length = 0;
  await go(page, '#/');
  await page.waitForURL(/#\/guests$/);
  assert.deepEqual(await page.getByRole('navigation', { name: 'Pages' }).getByRole('link').allInnerTexts(), ['Guests', 'Tasks']);
  assert.equal(await page.getByRole('button', { name: 'Create VM' }).count(), 0);
  await go(page, '#/ha');
  await page.getByText('you need the privilege Sys.Audit on /').waitFor();
  assert.deepEqual(cluster.requests.filter(({ call }) => /cluster\/(status|ha|quorate\/health)/.test(call)), []);
});

story('the tree: keys, search, menus, views and width', '#/tasks', async page => {
  const tree = treeOf(page);
  await tree.getByRole('link', { name: /102 db-primary prod db HA/ }).waitFor();
  assert.equal(await tree.locator('.rows [tabindex="0"]').count(), 1);
  await page.keyboard.press('/');
  for (const [key, text] of [['ArrowDown', /lyon/], ['ArrowRight', /node1/], ['ArrowRight', /web-01/], ['ArrowLeft', /node1/], ['ArrowLeft', /node1/], ['ArrowDown', /node2/], ['End', /vmstore/]] as const) {
    await page.keyboard.press(key);
    assert.match(await focusedText(page), text, key);
  }
  await gone(tree.getByRole('link', { name: /web-01/ }));
  await page.keyboard.press('Enter');
  await page.waitForURL(/#\/storage\/vmstore\?node=node3$/);
  await page.keyboard.press('/');
  await page.keyboard.type('web-01');
  await page.keyboard.press('Enter');
  await page.waitForFunction(() => document.title === 'web-01 (100) - lyon');
  await tree.getByRole('link', { name: /web-01/ }).click({ button: 'right' });
  await page.getByRole('menuitem', { name: /^Shut down/ }).waitFor();
  await page.keyboard.press('Escape');
  await tree.getByRole('link', { name: /node1/ }).click({ button: 'right' });
  await page.getByRole('menuitem', { name: /^Enter maintenance mode/ }).waitFor();
  await page.keyboard.press('Escape');
  await tree.getByRole('searchbox').fill('');
  await tree.getByRole('button', { name: 'View' }).click();
  await page.getByRole('menuitemcheckbox', { name: 'By tag' }).click();
  await tree.getByRole('button', { name: /^prod/ }).waitFor();

  await tree.getByRole('separator').hover();
  await page.mouse.down();
  await page.mouse.move(900, 400);
  await page.mouse.up();
  await page.reload();
  assert.equal((await tree.boundingBox())?.width, 420);

  await page.setViewportSize({ width: 390, height: 780 });
  await page.getByRole('button', { name: 'Resource tree' }).click();
  await tree.getByRole('link', { name: /web-02/ }).click();
  await page.getByRole('heading', { name: /^web-02/ }).waitFor();
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 390);
});

story('the drawer and the list of tasks; stopping one asks first', '#/tasks', async (page, { cluster }) => {
  const drawer = drawerOf(page);
  const upid = `UPID:node1:000004D2:00000099:${now().toString(16)}:vzdump:100:ops@pve:`;
  cluster.tasks.unshift({ upid, node: 'node1', type: 'vzdump', id: '100', user: 'ops@pve', starttime: now() });
  logs(cluster).set(upid, ['transferred 2.0 GiB of 8.0 GiB']);
  await refresh(page);
  await drawer.getByRole('link', { name: /Back up web-01 \(100\) 25%/ }).waitFor();
  await drawer.getByText('1 task running').waitFor();
  await drawer.getByText(/is not mounted on node2/).waitFor();
  await page.getByRole('combobox', { name: 'Result' }).selectOption('running');
  await gone(page.getByRole('cell', { name: /erp-app/ }));
  await page.getByRole('button', { name: 'Actions: Back up web-01 (100)' }).click();
  await page.getByRole('menuitem', { name: 'Stop task…' }).click();
  await dialog(page).getByRole('heading', { name: 'Stop the task “Back up web-01 (100)”' }).waitFor();
  assert.ok(!cluster.requests.some(({ call }) => call.startsWith('DELETE')));
  await dialog(page).getByRole('button', { name: 'Stop task' }).click();
  await drawer.getByText('interrupted by signal').waitFor();
  await drawer.getByRole('link', { name: /failed today/ }).click();
  await page.getByRole('cell', { name: 'interrupted by signal' }).waitFor();
  await drawer.getByRole('button', { name: 'Cluster log' }).click();
  await drawer.getByText(/vm:107 failed to start/).waitFor();
  await drawer.getByRole('button', { name: 'Collapse the drawer' }).click();
  await gone(drawer.getByText(/vm:107 failed to start/));

  await userMenu(page, 'Preferences…');
  await dialog(page).getByLabel('Language').selectOption('fr');
  await dialog(page).getByLabel('Theme').selectOption('dark');
  await dialog(page).getByLabel('Density').selectOption('1');
  await dialog(page).getByRole('button', { name: 'Save' }).click();
  await page.getByRole('button', { name: 'Déplier le volet' }).waitFor();
  assert.deepEqual(await page.evaluate(() => ({ ...document.documentElement.dataset })), { theme: 'dark', roomy: '' });
});

story('two places that show the same ask once, and a page that is left asks no more', '#/tasks', async page => {
  await page.clock.install();
  await page.clock.pauseAt(Date.now() + 1000);
  const asked: string[] = [];
  page.on('request', request => asked.push(new URL(request.url()).pathname));
  /** How often the page asked, with all that its timers do in this time. */
  const times = async (path: string, ms: number) => {
    await page.clock.runFor(ms);
    await page.evaluate(() => fetch('/api2/json/access/domains').then(response => response.text()));
    return asked.filter(each => each === `/api2/json${path}`).length;
  };
  await page.reload();
  await page.getByRole('cell', { name: /erp-app/ }).waitFor();
  assert.equal(await times('/cluster/tasks', 10), 1);
  await go(page, '#/tasks/log');
  await page.getByRole('cell', { name: /failed to start/ }).waitFor();
  await go(page, '#/tasks');
  await page.getByRole('heading', { name: 'Recent tasks' }).waitFor();
  assert.equal(await times('/cluster/log', 61_000), 1);
});

story('letters are keys, until they are switched off', '#/guest/102', async page => {
  await page.getByRole('heading', { name: /^db-primary/ }).waitFor();
  await page.keyboard.press('m');
  await dialog(page).getByRole('heading', { name: 'Migrate db-primary (102)' }).waitFor();
  await page.keyboard.press('Escape');
  await page.waitForFunction(() => document.activeElement?.getAttribute('data-key') === 'm');
  await go(page, '#/shell/node2');
  await page.getByText('mock login:').waitFor();
  await page.evaluate(() => (document.activeElement as HTMLElement).blur());
  await page.keyboard.press('t');
  assert.match(page.url(), /shell/, 'a letter that misses the terminal does nothing');
  await go(page, '#/guest/102');
  await page.getByRole('heading', { name: /^db-primary/ }).waitFor();
  await page.keyboard.press('?');
  await dialog(page).getByLabel('Enable single-letter shortcuts').uncheck();
  await page.keyboard.press('Escape');
  await gone(dialog(page));
  await page.keyboard.press('t');
  await page.keyboard.press('/');
  await page.keyboard.type('x');
  assert.match(page.url(), /guest\/102$/);
});

story('a second factor is asked for, and the address survives it', '#/guest/102', async page => {
  await page.getByRole('heading', { name: /^db-primary/ }).waitFor();
}, { user: 'careful@pve', code: '123 456' });

story('who has signed in again stays, whatever is refused late', '#/ha', async page => {
  let release = () => {};
  const late = new Promise<void>(done => (release = done));
  await page.route('**/cluster/tasks', async route => {
    await late;
    await route.fulfill({ status: 401, json: { data: null, message: 'permission denied - invalid PVE ticket' } });
  }, { times: 1 });
  // Otherwise the request is abandoned if signing in takes long.
  await page.addInitScript(() => void (AbortController.prototype.abort = () => {}));
  const asked = page.waitForRequest('**/cluster/tasks');
  await page.reload();
  await asked;
  await userMenu(page, 'Sign out');
  assert.equal(new URL(page.url()).hash, '#/', 'the next user does not inherit the address');
  await page.getByLabel('User').fill('ops@pve');
  await page.getByLabel('Password').fill('secret');
  await page.keyboard.press('Enter');
  await page.locator('.shell').waitFor();
  const refused = page.waitForResponse(response => response.status() === 401);
  release();
  await (await refused).finished();
  await page.evaluate(() => new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done))));
  assert.equal(await page.locator('.shell').count(), 1);
});

story('what somebody else does is shown at once', '#/tasks', async (page, { cluster }) => {
  let change = () => {};
  const changed = new Promise<void>(done => (change = done));
  let looks = 0;
  await page.route('**/cluster/quorate/changes*', async route => {
    looks++;
    if (looks === 2) {
      await changed;
    }
    await (looks > 2 ? new Promise(() => {}) : route.fulfill({ json: { data: { after: looks } } }));
  });
  const tree = treeOf(page);
  await page.reload();
  await tree.getByRole('link', { name: /web-01/ }).waitFor();
  // From now on only the news make the page ask again.
  await page.clock.install();
  await page.clock.pauseAt(Date.now() + 1000);
  cluster.add('node1', { vmid: '300', name: 'by-somebody', cores: '1', memory: '1024' });
  change();
  await tree.getByRole('link', { name: /by-somebody/ }).waitFor();
});

story('of a thousand guests only those are drawn that are seen', '#/', async page => {
  const tree = treeOf(page);
  await tree.getByRole('link', { name: /web-01/ }).waitFor();
  assert.ok((await tree.getByRole('link').count()) < 100);
  await tree.locator('.rows').evaluate(box => (box.scrollTop = box.scrollHeight));
  await tree.getByRole('link', { name: /guest-998/ }).waitFor();
  assert.ok((await tree.getByRole('link').count()) < 100);
}, { cluster: new Cluster(1000) });
