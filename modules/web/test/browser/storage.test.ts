// Storages and their content: what each dialog sends, and what the pages say.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { scenario } from './steps';
import { closeBrowser } from './visitor';

after(closeBrowser);

scenario('storages are added, edited, disabled and removed', '#/storage', async ({ cluster, main, dialog, field, go, click, choose, fill, press, submit, sent }) => {
  await main.getByRole('row', { name: /backup NFS inactive on node1, node2, node3: it is not responding/ }).waitFor();

  await click('Add a storage');
  await fill({ Name: 'isos', Server: '10.0.0.9', 'VM disks': false, 'CT volumes': false, Backups: false, node2: true });
  await press('Add');
  await dialog.getByText('This field is required.').waitFor();
  await press('Scan from node2');
  await press('/srv/iso');
  await submit('Add', ['POST /storage', { type: 'nfs', storage: 'isos', server: '10.0.0.9', export: '/srv/iso', content: 'iso,vztmpl', nodes: 'node2' }]);

  await click('Add a storage');
  await fill({ Name: 'thin', Type: 'zfspool' });
  await press('Scan from node1');
  await dialog.getByText('install the package').waitFor();
  await fill({ Type: 'lvmthin', 'Volume group': 'data', 'Thin pool': 'thin' });
  await submit('Add', ['POST /storage', { type: 'lvmthin', storage: 'thin', vgname: 'data', thinpool: 'thin', content: 'images,rootdir' }]);

  const { content } = cluster.storages[0];
  await choose('Actions: vmstore', 'Edit…');
  await fill({ Backups: true });
  assert.equal(await field('Export').count(), 0);
  await dialog.getByText('Backup retention: keep all').click();
  await dialog.getByText('Advanced').click();
  await fill({ 'Keep daily': '7', 'Bandwidth limit, KiB/s': '500' });
  await submit('Save', ['PUT /storage/vmstore', { content: [...content.split(','), 'backup'].sort().join(), 'prune-backups': 'keep-daily=7', bwlimit: 'restore=1000,default=500', digest: 'd1' }]);

  await go('#/storage/vmstore');
  await main.getByText('7 daily').waitFor();
  await click('Edit…');
  await fill({ Enabled: false });
  await press('Save');
  await dialog.getByRole('heading', { name: 'Disable the storage vmstore' }).waitFor();
  assert.deepEqual(sent(), []);
  await submit('Disable', ['PUT /storage/vmstore', { disable: '1', digest: 'd1' }]);
  await main.getByRole('row', { name: 'node1 disabled' }).waitFor();
  await choose('More: vmstore', 'Remove…');
  await submit('Remove', ['DELETE /storage/vmstore']);

  await go('#/storage/backup/backups');
  await main.getByText('The content cannot be listed. Inactive on node1: it is not responding').waitFor();
});

scenario('files are downloaded, uploaded, imported and removed', '#/storage/local?node=node2&content=iso', async ({ page, cluster, main, dialog, field, go, click, choose, fill, press, submit, sent }) => {
  await click('Upload…');
  await field('File').setInputFiles({ name: 'virtio-win.iso', mimeType: 'application/octet-stream', buffer: Buffer.from('x') });
  await press('Upload');
  await dialog.getByRole('heading', { name: 'Replace virtio-win.iso on local' }).waitFor();
  assert.deepEqual(sent(), []);
  await press('Replace');
  await dialog.waitFor({ state: 'detached' });
  assert.deepEqual(sent().map(([call]) => call), ['POST /nodes/node2/storage/local/upload']);

  await choose('Actions: virtio-win.iso', 'Remove…');
  await submit('Remove', ['DELETE /nodes/node2/storage/local/content/local:iso/virtio-win.iso']);

  await click('Download from URL…');
  await fill({ URL: 'https://example.org/debian%' });
  await dialog.getByPlaceholder('debian%', { exact: true }).waitFor();
  const url = 'https://example.org/debian%2013.img.gz';
  await fill({ URL: url, Checksum: 'a'.repeat(64) });
  await submit('Download', ['POST /nodes/node2/storage/local/download-url', { content: 'iso', url, filename: 'debian 13.img', checksum: 'a'.repeat(64), 'checksum-algorithm': 'sha256', compression: 'gz' }]);

  cluster.storages[1].content += ',import';
  cluster.volumes.push({ volid: 'local:import/app.ova', content: 'import', format: 'ova', size: 1 });
  await go('#/storage/local/templates');
  await click('Download a template…');
  await dialog.getByLabel(/alpine/).check();
  await submit('Download', ['POST /nodes/node2/aplinfo', { storage: 'local', template: 'alpine-3.22-default_20250617_amd64.tar.xz' }]);

  await go('#/storage/local/import');
  await page.evaluate(() => document.dispatchEvent(new Event('visibilitychange')));
  await choose('Actions: app.ova', 'Import as a VM…');
  await fill({ ID: '300', 'Target storage': 'vmstore', Bridge: 'vmbr0' });
  await submit('Import the VM', ['POST /nodes/node2/qemu', { vmid: '300', name: 'appliance', cores: '2', memory: '2048', scsi0: 'vmstore:0,import-from=local:import/app.ova/disk1.vmdk,format=qcow2', net0: 'virtio,bridge=vmbr0', boot: 'order=scsi0' }]);

  await go('#/storage/vmstore/disks');
  await main.getByRole('link', { name: 'web-01 (100)' }).waitFor();
  await choose('Actions: vm-100-disk-0.qcow2', 'Remove…');
  await press('Remove');
  await dialog.getByText('Type 100 to confirm.').waitFor();
  assert.deepEqual(sent(), []);
});

scenario('a finding overrides the green of its storage', '#/storage', async ({ page, cluster, main, go }) => {
  Object.assign(cluster.storages[2], { active: 1 });
  await page.reload();
  await main.getByRole('row', { name: /backup NFS needs attention on node1, node2, node3/ }).locator('.icon.bad').waitFor();
  await main.getByRole('row', { name: /vmstore/ }).locator('.icon.ok').waitFor();
  await go('#/storage/backup');
  await main.getByRole('row', { name: 'node1 needs attention' }).waitFor();
  assert.equal(await main.locator('.icon.ok').count(), 0);
});

scenario('a click on a row edits it, unless it is on a control', '#/storage', async ({ page, main, dialog, click, press }) => {
  const row = main.getByRole('row', { name: /vmstore/ });
  await row.getByRole('cell', { name: 'NFS', exact: true }).click();
  await dialog.getByRole('heading', { name: /vmstore/ }).waitFor();
  await press('Cancel');
  await click('Actions: vmstore');
  await page.getByRole('menuitem', { name: 'Remove…' }).waitFor();
  await page.keyboard.press('Escape');
  await row.getByRole('link').click();
  await main.getByRole('heading', { name: 'vmstore', level: 1 }).waitFor();
  assert.equal(await dialog.count(), 0);
});
