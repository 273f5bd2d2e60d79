// What the Overview and the Health page say on good and bad days.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import type { Page } from 'playwright-core';
import { Cluster } from '../mock/cluster';
import { incidentsOf } from '../mock/failover';
import { finding, play, report } from '../mock/health';
import { closeBrowser, visit, type Visit } from './visitor';

after(closeBrowser);

const HEALTH = '**/cluster/quorate/health';

const headline = (page: Page, name: string | RegExp) => page.getByRole('heading', { level: 1, name }).waitFor();
const notices = (page: Page) => page.locator('main .notices .notice');
const section = (page: Page, name: string) => page.locator('main .section', { has: page.getByRole('heading', { name, exact: true }) });
const refresh = (page: Page) => page.evaluate(() => document.dispatchEvent(new Event('visibilitychange')));

function story(name: string, day: Parameters<typeof play>[1] | undefined, tell: (page: Page, visit: Visit) => Promise<void>, options: Parameters<typeof visit>[1] = {}) {
  test(name, async () => {
    const cluster = new Cluster();
    if (day) {
      play(cluster, day);
    }
    const visited = await visit('#/', { cluster, ...options });
    try {
      await tell(visited.page, visited);
      assert.deepEqual(visited.troubles, []);
    } finally {
      await visited.end();
    }
  });
}

story('a storage fills, a backup fails, and maintenance sticks', 'all well', async (page, { cluster }) => {
  await headline(page, 'Healthy; the cluster tolerates 1 node failure.');
  assert.equal(await notices(page).count(), 0);
  await section(page, 'Checks').getByRole('term').filter({ hasText: 'Backups' }).getByRole('img', { name: 'Partly protected' }).waitFor();
  await section(page, 'Busiest guests').getByText(/59% of 4\scores/).waitFor();
  await section(page, 'Backups').getByText('Not in any backup job').waitFor();
  assert.deepEqual(cluster.requests.filter(({ call }) => /qdevice|ceph/.test(call)), []);

  // The figures are ahead of the report.
  cluster.storages[0].used = cluster.storages[0].total;
  await refresh(page);
  await headline(page, 'Storage space is low: vmstore.');

  play(cluster, 'storage full');
  await refresh(page);
  await headline(page, /^Critical: 1\sissue needs attention/);
  await notices(page).getByRole('heading', { name: "Storage 'vmstore' is 98 % full" }).waitFor();
  assert.equal(await notices(page).getByRole('link', { name: 'Open storage' }).getAttribute('href'), '#/storage/vmstore');
  await section(page, 'Storages').getByText(/6\.2 of 6\.3\sTiB/).waitFor();

  play(cluster, 'backup failed');
  await refresh(page);
  await notices(page).getByRole('heading', { name: /^The last backup of \S+ \(101\) failed: No space left on device$/ }).waitFor();
  await section(page, 'Checks').getByText('2 of 13 guests with a current backup; 1 failed').waitFor();

  play(cluster, 'maintenance stuck');
  await refresh(page);
  await notices(page).getByRole('heading', { name: /^web-02 \(101\) blocks the maintenance of node node2: ide2: .* eject it first/ }).waitFor();
  await notices(page).getByRole('link', { name: 'gitlab (110)' }).waitFor();
  await section(page, 'Nodes').getByRole('row', { name: /node2 maintenance/ }).waitFor();
  const writes = () => cluster.requests.filter(({ call }) => /^(PUT|POST) \/(nodes|cluster)/.test(call));
  cluster.config('101').ide2 = 'local:iso/virtio-win.iso,media=cdrom';
  await notices(page).getByRole('button', { name: 'Eject CD…' }).click();
  const dialog = page.getByRole('dialog', { name: 'Eject the CD of web-02 (101)' });
  await dialog.waitFor();
  assert.deepEqual(writes(), []);
  await dialog.getByRole('button', { name: 'Eject', exact: true }).click();
  await dialog.waitFor({ state: 'detached' });
  await Promise.all([page.waitForResponse(/node-maintenance/), notices(page).getByRole('button', { name: 'Exit maintenance mode' }).click()]);
  assert.deepEqual(writes(), [
    { call: 'PUT /nodes/node2/qemu/101/config', parameters: { ide2: 'none,media=cdrom', digest: 'x' } },
    { call: 'POST /cluster/ha/quorate/node-maintenance/node2', parameters: { action: 'disable' } },
  ]);
});

story('a lost node is one notice, and a lost quorum explains the stopped guests', 'all well', async (page, { cluster }) => {
  await headline(page, /^Healthy/);

  // The report of three nodes is not shown for two, even if the next one is late.
  let answer = () => {};
  const late = new Promise<void>(resolve => (answer = resolve));
  await page.route(HEALTH, route => late.then(() => route.continue()));
  play(cluster, 'node lost');
  await page.getByText('The cluster is quorate with 2 of 3 nodes.').waitFor();
  assert.doesNotMatch(await page.getByRole('heading', { level: 1 }).innerText(), /Healthy|passed/);
  answer();

  await headline(page, 'node3 is offline.');
  assert.equal(await notices(page).count(), 1);
  const text = await notices(page).innerText();
  assert.match(text, /have not failed over: dns-2 \(108\)/);
  assert.match(text, /Effects:\s+the cluster loses quorum if one more node fails/);
  assert.doesNotMatch(text, /delnode|cable/);
  await section(page, 'Checks').getByText(/8\schecks/).waitFor();

  assert.doesNotMatch(await section(page, 'Checks').innerText(), /1 problem/);

  const [incident] = incidentsOf(cluster);
  const failover = page.getByRole('region', { name: 'Failover in progress' });
  assert.equal(await failover.count(), 0);
  incident.settled = 0;
  incident.guests[0].outcome = 'down';
  await failover.locator('[aria-current]').getByText('HA guests running: 2 of 3').waitFor();

  play(cluster, 'quorum lost');
  await headline(page, /^No quorum/);
  assert.equal(await page.locator('.banner').or(failover).count(), 0);
  await page.getByRole('img', { name: '1 of 3 votes' }).waitFor();
  assert.match(await notices(page).innerText(), /stopped on this node: web-01 \(100\), .*A node without quorum stops its HA guests/s);
  assert.equal(await section(page, 'Checks').getByRole('img', { name: 'OK' }).count(), 0);
  assert.doesNotMatch(await section(page, 'Nodes').innerText(), /fail over|fails over/);
});

story('nothing is called healthy before a report, after a failed request, or when it is old', 'all well', async page => {
  const unknown = async () => {
    await headline(page, 'The cluster’s health is unknown.');
    assert.equal(await section(page, 'Checks').getByRole('term').count(), 0);
  };
  for (const [status, message, shown] of [
    [500, 'the checks failed', 'The checks failed'],
    [403, 'Permission check failed (/, Sys.Audit)', 'you need the privilege Sys.Audit on /'],
  ] as const) {
    await headline(page, /^Healthy/);
    await page.route(HEALTH, route => route.fulfill({ status, json: { data: null, message } }));
    await refresh(page);
    await section(page, 'Checks').getByText(shown).waitFor();
    await unknown();
    await page.unroute(HEALTH);
    await refresh(page);
  }
  await headline(page, /^Healthy/);
  await page.route(HEALTH, () => {});
  await Promise.all([page.waitForRequest(HEALTH), refresh(page)]);
  await page.clock.setFixedTime(Date.now() + 60_000);
  await unknown();
  await page.reload();
  await headline(page, 'Checking the cluster…');
});

story('the Health page lists every check, and findings are text', undefined, async page => {
  await section(page, 'Checks').getByRole('link', { name: 'All checks' }).click();
  await page.getByRole('table', { name: 'Configuration notices' }).getByRole('row', { name: /ha\/rules\.cfg.*12.*vm:200 does not exist/ }).waitFor();
  const checks = page.getByRole('table', { name: 'Checks' });
  await checks.getByRole('row', { name: /Storages.*Critical.*Storage 'backup' is unavailable.*1\ss/ }).waitFor();
  await checks.getByRole('row', { name: /Ceph.*Not in use/ }).waitFor();
  assert.equal(await checks.getByRole('row').count(), 23);

  const marked = [1, 2, 3, 4, 5].map(link => finding(`links/${link}`, 'warning', `<b>title ${link}</b>`, 'Run <i>this</i>.', { effects: ['<u>effect</u>'] }));
  await page.route(HEALTH, route => route.fulfill({ json: { data: { ...report(marked), hidden: 1 } } }));
  await refresh(page);
  await headline(page, /^Warning: 6\sissues need attention/);
  await page.getByText(/1\sissue is hidden/).waitFor();
  assert.match(await notices(page).first().innerText(), /<b>title 1<\/b>\s+Effects:\s+<u>effect<\/u>\s+Run <i>this<\/i>\./);
  assert.equal(await notices(page).count(), 3);
  await page.getByRole('button', { name: 'and 2 more' }).click();
  await notices(page).nth(4).waitFor();
});

story('a lost quorum in French', 'quorum lost', async page => {
  await notices(page).getByRole('heading', { name: /^Le nœud node1 n’a pas le quorum\s: il ne peut pas joindre node2, node3/ }).waitFor();
  await notices(page).getByText('Un nœud sans quorum arrête ses machines HA').waitFor();
  await page.getByText('Seul 1 nœud sur 3 est joignable').waitFor();
  await page.getByText(/vérification impossible\s: ce nœud n’a pas le quorum/).waitFor();
}, { locale: 'fr-FR' });

story('maintenance mode changes the verdict without its next poll', 'all well', async (page, { cluster }) => {
  await page.addInitScript('const later = setTimeout; window.setTimeout = (run, ms) => later(() => (window.noPolls && ms >= 5000) || run(), ms);');
  await page.reload();
  await headline(page, /^Healthy/);
  await page.evaluate('window.noPolls = true');
  play(cluster, 'maintenance stuck');
  Object.assign(cluster.nodes[1], { hastate: 'maintenance' });
  await headline(page, /need attention/);
});
