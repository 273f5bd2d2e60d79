// Ceph on three nodes. Their disks are files, which the console does not offer: hosts/disks.test.ts creates an OSD.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { closeBrowser } from '../browser/visitor';
import { on } from './nodes';
import { eventually, explained, says, visit } from './visitor';

const NODES = ['node1', 'node2', 'node3'] as const;

after(closeBrowser);

const prints = (command: string, pattern: RegExp) => eventually(async () => assert.match(await on('node2', command), pattern), 2000);

test('Ceph is set up, and gets a pool and a CephFS', async () => {
  const visited = await visit('node1');
  const { row, go, click, choose, fill, submit } = visited;
  await explained([visited], async () => {
    await go('#/ceph');
    await click('Set up Ceph…');
    await fill({ 'Public network': '10.70.2.0/24' });
    await submit('Set up');
    await go('#/ceph/monitors');
    await says(row('Managers', 'node2'), /standby/);
    for (const node of NODES) {
      await says(row('Monitors', node), /in quorum/);
      await on(node, 'pveceph osd create /dev/sdb');
    }

    await go('#/ceph');
    await says(row('OSDs', 'osd.2'), /node3 up/);
    await click('Add a pool');
    await fill({ Name: 'guests', 'Placement groups': '8' });
    await submit('Add');
    await says(row('Pools', 'guests'), /guests 3 2/);
    await prints('pvesm status', /^guests +rbd +active/m);

    await go('#/ceph/flags');
    await choose('Actions: noout', 'Set…');
    await submit('Set');
    await prints('ceph osd stat', /noout/);

    await go('#/ceph/cephfs');
    await click('Add a metadata server');
    await submit('Add');
    await click('Create a CephFS');
    await fill({ 'Placement groups': '8', 'Add a storage with the same name': false });
    await submit('Create');
    await says(row('Metadata servers', 'node1'), /active/);
    await assert.rejects(on('node1', 'pveceph stop --service mds.node1 >&2'), /cannot be stopped now/);
    await choose('Actions: node1', 'Restart…');
    await submit('Restart');
    await prints('ceph mds stat', /up:active/);
  });
});
