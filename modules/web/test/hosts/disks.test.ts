// Disks and Ceph on one host with three empty disks.
import assert from 'node:assert/strict';
import { eventually, says } from '../lab/visitor';
import { on, task } from './hosts';

const signatures = (disk: string) => on(1, `wipefs --noheadings --output TYPE ${disk}`);
const prints = (command: string, pattern: RegExp) => eventually(async () => assert.match(await on(1, command), pattern), 3000);

task('a disk is initialized and wiped', '#/node/node1/disks', async ({ row, choose, fill, submit }) => {
  await says(row('Disks', '/dev/ubda'), /mounted/);
  await says(row('Disks', '/dev/ubdb'), /unused/);
  await choose('Actions: /dev/ubdb', 'Initialize with GPT…');
  await submit('Initialize');
  await eventually(async () => assert.match(await signatures('/dev/ubdb'), /gpt/));
  await choose('Actions: /dev/ubdb', 'Wipe…');
  await fill({ 'To confirm, type /dev/ubdb': '/dev/ubdb' });
  await submit('Wipe');
  await eventually(async () => assert.equal(await signatures('/dev/ubdb'), ''));
});

task('a disk becomes a storage of each type, and is free again after its removal', '#/node/node1/disks', async ({ page, dialog, row, click, fill, submit }) => {
  for (const type of ['directory', 'lvm', 'lvmthin']) {
    const name = `my${type}`;
    await click('Create on an unused disk');
    await fill({ Type: type, Name: name, Disk: '/dev/ubdb' });
    await submit('Create');
    await prints('pvesm status', new RegExp(`^${name} .* active`, 'm'));
    await says(row('Disks', '/dev/ubdb'), /mounted|LVM/);
    // A thin pool is listed after its volume group, which has the same name.
    await row('Directories, LVM and ZFS', name).nth(type === 'lvmthin' ? 1 : 0).getByRole('button', { name: 'Actions' }).click();
    await page.getByRole('menuitem', { name: 'Remove…' }).click();
    await dialog.getByLabel(/Wipe/).check();
    await fill({ [`To confirm, type ${name}`]: name });
    await submit('Remove');
    await says(row('Disks', '/dev/ubdb'), /unused/);
    assert.equal(await signatures('/dev/ubdb'), '');
    assert.doesNotMatch(await on(1, 'pvesm status'), new RegExp(name));
  }
});

task('Ceph is set up, and gets an OSD', '#/ceph', async ({ row, go, click, fill, submit }) => {
  await click('Set up Ceph…');
  await fill({ 'Public network': '10.89.0.0/24' });
  await submit('Set up');
  await click('Create an OSD');
  await fill({ Disk: '/dev/ubdc' });
  await submit('Create');
  await says(row('OSDs', 'osd.0'), /\bup\b/);
  await prints('ceph osd stat', /1 up/);

  await go('#/node/node1/disks');
  await says(row('Disks', '/dev/ubdc'), /osd\.0/);
});
