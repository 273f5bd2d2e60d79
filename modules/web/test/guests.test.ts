// Guests as they are made and changed.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { changed, inverse } from '../src/guests/changes';
import { creation } from '../src/guests/creation';
import type { Guest } from '../src/guests/guests';
import { bytesOf, cardOf, free, partsIn } from '../src/guests/hardware';
import { freeId, idFlaw, nameFlaw } from '../src/guests/names';
import { partsOf, written } from '../src/guests/property';
import { nested } from '../src/guests/snapshots';
import { way } from '../src/guests/ways';
import { change, valueOf } from '../src/options/options';

const plain = (text: string) => text.replaceAll('\u00a0', ' ');
const guests = [100, 101, 103].map(vmid => ({ vmid, name: `vm${vmid}` }) as Guest);

test('a configuration in words, what people look for first', () => {
  const parts = partsIn({ digest: 'x', name: 'a', memory: '8192', cores: 4, sockets: 2, scsi10: 'b:1,size=1T', scsi2: 'store:100/disk.qcow2,size=32G', ide2: 'none,media=cdrom', net0: 'virtio=BC:24:11:2E:C5:01,bridge=vmbr0,tag=20', onboot: 1 });
  assert.deepEqual(parts.map(part => `${part.label}: ${plain(part.text)}`), ['Processors: 8 cores, in 2 sockets', 'Memory: 8 GiB', 'CD drive ide2: empty', 'Disk scsi2: 32 GiB on store', 'Disk scsi10: 1 TiB on b', 'Network device net0: vmbr0, VLAN 20', 'Start at boot: yes']);
  assert.equal(partsIn({})[1].text, '512\u00a0MiB');
  assert.equal(free({ net0: 'x', net1: 'x' }, 'net'), 'net2');
  assert.equal(bytesOf('512M'), 512 * 1024 ** 2);
});

test('a card keeps its address and what the form does not know', () => {
  const { parts, model } = cardOf('e1000=BC:24:11:2E:C5:01,bridge=vmbr0,firewall=1');
  assert.equal(model, 'e1000');
  assert.equal(written(new Map([...parts, ['tag', ''], ['bridge', 'vmbr1']]), 'model'), 'e1000=BC:24:11:2E:C5:01,bridge=vmbr1,firewall=1');
  assert.equal(cardOf('virtio,bridge=vmbr0').model, 'virtio');
  assert.equal(partsOf('local:iso/a=b.iso,media=cdrom', 'file').get('media'), 'cdrom');
});

test('a wrong name comes with the right one', () => {
  assert.equal(nameFlaw('erp-app.example'), undefined);
  assert.deepEqual([nameFlaw('erp_app 2')?.instead, nameFlaw('Übung!')?.instead, nameFlaw('---')?.instead], ['erp-app-2', 'Ubung', undefined]);
  assert.equal(freeId(guests), '102');
  assert.equal(idFlaw('102', guests), undefined);
  assert.match(idFlaw('101', guests)?.text ?? '', /vm101/);
  assert.equal(idFlaw('7', guests)?.instead, '102');
});

test('a new guest can take snapshots and boots what was chosen', () => {
  const wish = { vmid: '102', name: 'a', cores: '2', memoryGib: '0.5', storage: { storage: 's', type: 'dir' } as never, diskGib: '8', bridge: 'vmbr0', vlan: '', image: 's:iso/a.iso', windows: false, start: true };
  const made = creation(wish);
  assert.deepEqual([made.memory, made.scsi0, made.boot, made.ide2, made.start, made.serial0], ['512', 's:8,format=qcow2,discard=on', 'order=scsi0;ide2', 's:iso/a.iso,media=cdrom', '1', 'socket']);
  assert.deepEqual([creation({ ...wish, image: '', vlan: '5' }).boot, creation({ ...wish, vlan: '5' }).net0], ['order=scsi0;net0', 'virtio,bridge=vmbr0,tag=5']);
  const offline = creation({ ...wish, image: '', bridge: '' });
  assert.deepEqual([offline.net0, offline.boot], [undefined, 'order=scsi0'], 'no bridge means no card');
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
  assert.deepEqual(way(conditions, 'node3', {}).obstacles, ['hostpci0 is a device of this host']);
  assert.deepEqual(way(conditions, 'node2', { hastate: 'started' }).obstacles, ['scsi0: not shared']);
  assert.deepEqual(way({ ...conditions, running: 0 }, 'node2', {}).obstacles, ['scsi0: not shared']);
});

test('an option of the cluster keeps its other parts', () => {
  const network = { key: 'migration', part: 'network', label: '' };
  const options = { migration: { type: 'secure', network: '10.0.0.0/24' }, keyboard: 'fr' };
  assert.equal(valueOf(options, network), '10.0.0.0/24');
  assert.deepEqual(change(options, network, '10.0.2.0/24'), { migration: 'type=secure,network=10.0.2.0/24' });
  assert.deepEqual(change(options, network, ''), { migration: 'type=secure' });
  assert.deepEqual(change({}, network, ''), { delete: 'migration' });
  assert.deepEqual(change(options, { key: 'keyboard', label: '' }, ''), { delete: 'keyboard' });
});
