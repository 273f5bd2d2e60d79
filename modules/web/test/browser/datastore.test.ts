// Datastores and their backups: what each dialog sends, and what the pages say.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after } from 'node:test';
import type { Page } from 'playwright-core';
import { withContainers } from '../mock/containers';
import { datastoreState, KEY, withDatastores } from '../mock/datastore';
import { scenario } from './steps';
import { closeBrowser } from './visitor';

after(closeBrowser);

const VAULT = '/nodes/node1/storage/vault';
const VOLUME = 'vault:backup/vm/100/2026-02-04T02:00:00Z';

const asRoot = () => ({ cluster: withDatastores(withContainers()), user: 'root@pam' });
const openMenu = (page: Page, row: string) => page.locator('main').getByRole('row', { name: row }).getByRole('button', { name: 'Actions' }).click();

async function chooseFor(page: Page, row: string, item: string) {
  await openMenu(page, row);
  await page.getByRole('menuitem', { name: item }).click();
}

scenario('a datastore is added and edited with its schedules', '#/storage', async ({ dialog, go, click, fill, submit }) => {
  await click('Add a storage');
  await fill({ Name: 'third', Type: 'datastore', Directory: '/mnt/third', Verification: 'never', 'Sync target': 'offsite', 'Sync schedule': '05:00' });
  await dialog.getByText('It runs only when you start it.').waitFor();
  await submit('Add', ['POST /storage', { type: 'datastore', storage: 'third', path: '/mnt/third', content: 'backup', 'verify-schedule': 'never', 'sync-to': 'offsite', 'sync-schedule': '05:00' }]);
  await go('#/storage/third');
  await click('Edit…');
  await fill({ Verification: '', 'Garbage collection': 'sun 06:00' });
  await submit('Save', ['PUT /storage/third', { 'gc-schedule': 'sun 06:00', delete: 'verify-schedule', digest: 'd1' }]);
}, asRoot());

scenario('its jobs are shown and started, unless it is read-only', '#/storage/vault', async ({ cluster, main, dialog, click, submit }) => {
  await main.getByText('12.3 to 1').waitFor();
  await main.getByRole('link', { name: 'No space left on device' }).waitFor();
  await click('Collect garbage');
  await click('Verify all');
  await click('Sync…');
  await dialog.getByText('Backup retention:').waitFor();
  await submit('Start the sync', [`POST ${VAULT}/quorate/gc`], [`POST ${VAULT}/quorate/verify`], ['POST /nodes/node2/storage/vault/quorate/sync', { target: 'offsite' }]);
  datastoreState(cluster).readOnly = true;
  await main.getByText('This datastore is read-only').waitFor();
  assert.equal(await main.getByRole('button', { name: 'Collect garbage' }).count(), 0);
}, asRoot());

scenario('a key counts as exported only when the user has saved it', '#/storage/vault', async ({ page, cluster, main, click, fill, press, submit }) => {
  const path = '/storage/vault/quorate/key';
  await click('Create a key…');
  await submit('Create', [`POST ${path}`]);
  await main.getByText('backups are refused until the key is exported').waitFor();
  await click('Export the key…');
  const [saved] = await Promise.all([page.waitForEvent('download'), press('Download')]);
  assert.equal(readFileSync(await saved.path(), 'utf8'), KEY);
  assert.equal(datastoreState(cluster).key, 'unexported');
  await submit('I have saved the key', [`POST ${path}/export`, { record: '0' }], [`POST ${path}/export`]);
  await main.getByText('new backups are encrypted').waitFor();
  await click('Import a key…');
  await fill({ Key: KEY });
  await submit('Import the key', [`PUT ${path}`, { key: KEY }]);
}, asRoot());

scenario('backups show their checks, and offer what fits their kind', '#/storage/vault/backups', async ({ page, main, go, fill, sent, submit }) => {
  await main.getByRole('row', { name: /web-02.*yes.*damaged: checksum mismatch.*timeout/ }).waitFor();
  for (const [row, absent] of [['Cluster configuration', /Restore|boot test/], ['(150)', /boot test/]] as const) {
    await openMenu(page, row);
    await page.getByRole('menuitem', { name: 'Verify' }).waitFor();
    assert.equal(await page.getByRole('menuitem', { name: absent }).count(), 0);
    await page.keyboard.press('Escape');
  }
  await chooseFor(page, 'web-01', 'Run a boot test');
  await page.waitForURL(/#\/task\//);
  assert.deepEqual(sent(), [[`POST ${VAULT}/boot-test`, { volume: VOLUME }]]);

  await go('#/storage/vault/backups');
  await chooseFor(page, 'web-01', 'Restore as a new guest…');
  await fill({ ID: '300', 'Start after the restore': true, 'Live restore': true });
  await submit('Restore', ['POST /nodes/node1/qemu', { vmid: '300', unique: '1', 'live-restore': '1', archive: VOLUME }]);
}, asRoot());

scenario('files are browsed and downloaded', '#/storage/vault/backups', async ({ page, cluster, dialog, fill, press }) => {
  const downloaded = async (name: string) => {
    await Promise.all([page.waitForEvent('download'), dialog.getByRole('link', { name: `Download ${name}` }).click()]);
    return cluster.requests.findLast(({ call }) => call.endsWith('/download'))?.parameters;
  };
  await chooseFor(page, 'web-01', 'Restore files…');
  await press('sda2/');
  await dialog.getByText('No known file system').waitFor();
  await press('Backup');
  await press('sda1/');
  await fill({ 'Download directories as tar instead of ZIP': true });
  assert.deepEqual(await downloaded('notes'), { volume: VOLUME, filepath: btoa('/sda1/notes <b>>>.txt') });
  assert.deepEqual(await downloaded('etc'), { volume: VOLUME, filepath: btoa('/sda1/etc'), tar: '1' });
  await press('spool/');
  await dialog.getByText('Only the first 500 entries').waitFor();
  await fill({ Filter: '1599' });
  await dialog.getByText('mail1599').waitFor();
}, asRoot());

scenario('a job has the options of a datastore, and one node saves the configuration', '#/backup', async ({ dialog, click, choose, fill, press, sent, submit }) => {
  await click('Add a job');
  await fill({ Storage: 'vault', 'Boot test': true, 'Cluster configuration': '1' });
  await submit('Add', ['POST /cluster/backup', { schedule: '02:00', storage: 'vault', mode: 'snapshot', all: '1', enabled: '1', 'boot-test': '1', 'cluster-config': '1' }]);
  await choose('Actions: backup-1', 'Run now…');
  await dialog.getByText('node3:').waitFor();
  await press('Run now');
  await dialog.waitFor({ state: 'detached' });
  assert.deepEqual(sent().map(([, parameters]) => parameters['cluster-config']).sort(), ['0', '0', '1']);
}, asRoot());

const withoutGuests = asRoot();
withoutGuests.cluster.jobs.push({ id: 'config', enabled: 1, schedule: 'hourly', storage: 'vault', 'cluster-config': 1 });

scenario('a job without guests says so, and runs on one node', '#/backup', async ({ main, choose, submit }) => {
  await main.getByText('Only the cluster configuration').waitFor();
  await choose('Actions: config', 'Run now…');
  await submit('Run now', ['POST /nodes/node1/vzdump', { storage: 'vault', 'cluster-config': '1', 'job-id': 'config' }]);
}, withoutGuests);

const restoring = asRoot();
restoring.cluster.guest('111').lock = 'live-restore';

scenario('an unfinished live restore is resumed or aborted', '#/guest/111', async ({ cluster, main, dialog, click, fill, submit }) => {
  const path = `/nodes/${cluster.guest('111').node}/qemu/111/quorate/live-restore`;
  await main.getByRole('heading', { name: 'The live restore has stopped at 42%' }).waitFor();
  await click('Resume…');
  await fill({ 'Backup datastore': 'offsite' });
  await submit('Resume', [`POST ${path}`, { storage: 'offsite' }]);
  await main.getByRole('heading', { name: 'Live restore: 42%' }).waitFor();
  await click('Abort…');
  await dialog.getByRole('textbox').fill('111');
  await submit('Abort the restore', [`DELETE ${path}`]);
}, restoring);

function withReadOnlyDatastores() {
  const given = asRoot();
  given.cluster.storages.filter(each => each.type === 'datastore').forEach(each => Object.assign(each, { 'read-only': 1 }));
  return given;
}

scenario('a read-only datastore is no target, and its backups cannot be changed', '#/storage/vault/backups', async ({ page, dialog, go, click }) => {
  for (const list of ['#/storage/vault/backups', '#/guest/100/backup']) {
    await go(list);
    await openMenu(page, 'nightly');
    await page.getByRole('menuitem', { name: 'Restore files…' }).waitFor();
    await page.getByRole('menu').filter({ hasText: /Remove…|Edit notes…|Protected/ }).waitFor({ state: 'detached' });
    await page.keyboard.press('Escape');
  }
  await go('#/backup');
  await click('Add a job');
  await dialog.getByLabel('Storage', { exact: true }).filter({ hasNotText: /vault|offsite/ }).waitFor();
}, withReadOnlyDatastores());
