// Charts of what was seen, storages of the whole cluster, and join information.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Samples } from '../src/charts/samples';
import type { Resource } from '../src/guests/guests';
import { joinParameters } from '../src/nodes/join';
import { placesIn } from '../src/storage/storages';

test('counters become rates, and a new start no negative one', () => {
  const samples = new Samples();
  const look = (time: number, netin: number) => samples.add([{ id: 'qemu/100', cpu: 0.5, mem: 1, netin }], time);
  look(10, 1000);
  look(13, 4000);
  look(13, 9999);
  look(16, 30);
  assert.deepEqual(samples.of('qemu/100').map(({ time, netin }) => [time, netin]), [[13, 1000], [16, 0]]);
  assert.deepEqual(samples.of('qemu/7'), []);
});

test('a counter that was unknown gives no rate', () => {
  const samples = new Samples();
  samples.add([{ id: 'qemu/100', cpu: 0.5, mem: 1 }], 10);
  samples.add([{ id: 'qemu/100', cpu: 0.5, mem: 1, diskread: 9e9 }], 13);
  samples.add([{ id: 'qemu/100', cpu: 0.5, mem: 1, diskread: 0 }], 16);
  samples.add([{ id: 'qemu/100', cpu: 0.5, mem: 1, diskread: 9e9 }], 19);
  assert.deepEqual(samples.of('qemu/100').map(({ diskread }) => diskread), [undefined, 0, undefined]);
});

test('a storage of each node is as full as the fullest', () => {
  const row = (node: string, storage: string, disk: number, shared = 0) => ({ id: `storage/${node}/${storage}`, type: 'storage', node, storage, status: 'available', disk, maxdisk: 10, shared, content: 'images,iso', plugintype: 'dir' }) as Resource;
  const places = placesIn([row('a', 'local', 2), row('b', 'local', 9), row('a', 'big', 1, 1), { id: 'node/a', type: 'node' } as Resource]);
  assert.deepEqual(places.map(place => [place.name, place.fullest.node, place.shared]), [['big', 'a', true], ['local', 'b', false]]);
});

test('join information of this cluster, of Proxmox VE, and damaged', () => {
  const block = (content: object) => Buffer.from(JSON.stringify(content)).toString('base64').replace(/(.{20})/g, '$1\n');
  assert.deepEqual(joinParameters(block({ ipAddress: '10.0.0.1', fingerprint: 'AA:BB', quorateToken: 's' })), { hostname: '10.0.0.1', fingerprint: 'AA:BB', token: 's' });
  assert.deepEqual(joinParameters(block({ ipAddress: '10.0.0.1', fingerprint: 'AA:BB', totem: {} })), { hostname: '10.0.0.1', fingerprint: 'AA:BB' });
  assert.deepEqual([joinParameters(''), joinParameters('eyJpc'), joinParameters(block({}))], [undefined, undefined, undefined]);
});
