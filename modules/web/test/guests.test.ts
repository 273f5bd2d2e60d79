// Guests as they are made and changed.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { changed, inverse } from '../src/guests/changes';
import { nodeSign, onlineIn, type Guest, type NodeRow } from '../src/guests/guests';
import { freeId, idFlaw, nameFlaw } from '../src/guests/names';
import { nested } from '../src/guests/snapshots';
import { doubts, way } from '../src/guests/ways';

const guests = [100, 101, 103].map(vmid => ({ vmid, name: `vm${vmid}` }) as Guest);

test('a member that does not respond is neither shown as healthy nor offered for guests', () => {
  const nodes = [{ status: 'online' }, { status: 'online', unresponsive: 1 }, { status: 'offline' }].map((row, i) => ({ type: 'node', node: `node${i}`, ...row }) as NodeRow);
  assert.deepEqual(nodes.map(node => `${nodeSign(node).tone} ${nodeSign(node).word}`), ['ok online', 'bad not responding', 'bad offline']);
  assert.deepEqual(onlineIn(nodes), [nodes[0]]);
});

test('a wrong name comes with the right one', () => {
  assert.equal(nameFlaw('erp-app.example'), undefined);
  assert.deepEqual([nameFlaw('erp_app 2')?.instead, nameFlaw('Übung!')?.instead, nameFlaw('---')?.instead], ['erp-app-2', 'Ubung', undefined]);
  assert.equal(freeId(guests), '102');
  assert.equal(idFlaw('102', guests), undefined);
  assert.match(idFlaw('101', guests)?.text ?? '', /vm101/);
  assert.equal(idFlaw('7', guests)?.instead, '102');
});

test('a change is taken back as long as nothing came after it', () => {
  const changes = changed('--- a\n+++ b\n@@ -1,3 +1,3 @@\n-memory: 4096\n+memory: 8192\n name: a\n-onboot: 1\n');
  assert.deepEqual(changes, [{ key: 'memory', before: '4096', after: '8192' }, { key: 'onboot', before: '1' }]);
  assert.deepEqual(inverse(changes, { memory: 8192 }), { memory: '4096', onboot: '1' });
  assert.equal(inverse(changes, { memory: 2048 }), undefined);
  assert.equal(inverse(changed('+cores: 3\n'), { cores: 3 }), undefined, 'it may wait while another is in force');
  assert.deepEqual(changed('+[before]\n+memory: 4096\n'), []);
  assert.equal(inverse(changed('-scsi0: a:1,size=1G\n+scsi0: a:1,size=2G\n'), { scsi0: 'a:1,size=2G' }), undefined, 'a disk does not shrink');
  assert.equal(inverse(changed('-cipassword: **********\n'), {}), undefined, 'the mask is not the old password');
});

test('snapshots stand below the one they came from', () => {
  const rows = nested([{ name: 'current', parent: 'b' }, { name: 'b', parent: 'a', snaptime: 2 }, { name: 'a', snaptime: 1 }, { name: 'c', parent: 'a', snaptime: 3 }, { name: 'd', parent: 'gone', snaptime: 4 }]);
  assert.deepEqual(rows.map(row => row.snapshot.name + row.depth), ['a0', 'b1', 'current2', 'c1', 'd0']);
});

test('a CD and local disks keep no guest that can do without or take them along', () => {
  const conditions = {
    running: 1,
    not_allowed_nodes: { node2: { reasons: ['ide2: not shared', 'scsi0: not shared'] }, node3: { reasons: ['scsi0: not shared', 'hostpci0 is a device of this host'] } },
    local_disks: [{ drivename: 'ide2', cdrom: 1 }, { drivename: 'scsi0', cdrom: 0 }],
  };
  assert.deepEqual(way(conditions, 'node1', {}), { eject: [], copy: [], obstacles: [] });
  assert.deepEqual(way(conditions, 'node2', {}), { eject: ['ide2'], copy: ['scsi0'], obstacles: [] });
  const unsure = { ...conditions, unknown_nodes: { node4: { reasons: ['an earlier release'] } } };
  assert.deepEqual(doubts(unsure, 'node4'), ['an earlier release']);
  assert.deepEqual(doubts(unsure, 'node1'), []);
  assert.deepEqual(doubts({ ...unsure, not_allowed_nodes: unsure.unknown_nodes }, 'node4'), []);
  assert.deepEqual(way(conditions, 'node3', {}).obstacles, ['hostpci0 is a device of this host']);
  assert.deepEqual(way(conditions, 'node2', { hastate: 'started' }).obstacles, ['scsi0: not shared']);
  assert.deepEqual(way({ ...conditions, running: 0 }, 'node2', {}).obstacles, ['scsi0: not shared']);
});

test('the code of an obstacle decides its remedy, whatever its text', () => {
  const drives = { ide2: 'migration.local-image', scsi0: 'migration.local-disk', scsi1: 'migration.host-device' };
  const reasons = Object.entries(drives).map(([key, code]) => ({ code: 'migration.drive-obstacle', args: { key, reason: { code, args: {}, text: '' } }, text: `no ${key}` }));
  const conditions = {
    running: 1,
    not_allowed_nodes: { node2: { reasons: reasons.map(reason => reason.text), 'reasons-coded': reasons } },
    local_disks: Object.keys(drives).map(drivename => ({ drivename, cdrom: Number(drivename === 'ide2') })),
  };
  assert.deepEqual(way(conditions, 'node2', {}), { eject: ['ide2'], copy: ['scsi0'], obstacles: ['no scsi1'] });
});
