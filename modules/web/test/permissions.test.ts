// Forms offer limited users what the API accepts from them.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { holds, UNRESTRICTED, type Permissions } from '../src/api/permissions';
import { allocatable, networkChoice, poolChoice } from '../src/guests/allowed';
import { volumeActions } from '../src/storage/volumes';

const ZONE = '/sdn/zones/localnetwork';

/** Administers two pools without Pool.Audit, and uses the guests of a third. */
const TENANT: Permissions = {
  '/pool/shop': { 'VM.Allocate': 1 },
  '/pool/lab': { 'VM.Allocate': 0 },
  '/pool/office': { 'VM.Audit': 1 },
  '/vms/100': { 'VM.Allocate': 0 },
  '/storage/guests': { 'Datastore.AllocateSpace': 1, 'Datastore.Audit': 1 },
  '/storage/local': { 'Datastore.Audit': 1 },
  [`${ZONE}/vmbr1/10`]: { 'SDN.Use': 1 },
  [`${ZONE}/vmbr1/20`]: { 'SDN.Use': 1 },
};

const DEFAULT = { bridge: 'vmbr0', vlan: '' };

test('the most specific path counts, and only what propagates holds below it', () => {
  const permissions = { '/': { A: 1, B: 0 }, '/vms': { C: 1, D: 0 } };
  const held = (path: string) => ['A', 'B', 'C', 'D'].filter(privilege => holds(permissions, path, privilege)).join('');
  assert.deepEqual(['/', '/pool/a/b', '/vms', '/vms/100', '/vmsx'].map(held), ['AB', 'A', 'CD', 'C', 'A']);
  assert.equal(holds({}, '/vms/100', 'A'), false);
});

test("a pool's administrator must use one of his pools, also without Pool.Audit", () => {
  assert.deepEqual(poolChoice(TENANT, [], '101'), { pools: ['lab', 'shop'], required: true, pool: 'lab' });
  assert.equal(poolChoice(TENANT, [], '101', '', 'shop').pool, 'shop', "the original's pool");
  assert.equal(poolChoice(TENANT, ['office'], '101', '', 'office').pool, 'lab', 'unless he may not create guests there');
  assert.equal(poolChoice(TENANT, [], '101', 'lab', 'shop').pool, 'lab', 'his own choice comes first');
  assert.deepEqual(poolChoice(TENANT, ['shop/web', 'lab/web'], '101').pools, ['lab', 'shop', 'shop/web']);
});

test('the pool is optional with VM.Allocate on the new guest', () => {
  assert.deepEqual(poolChoice(UNRESTRICTED, ['shop'], '101', '', 'shop'), { pools: ['shop'], required: false, pool: '' });
  assert.equal(poolChoice(UNRESTRICTED, ['shop'], '101', 'shop').pool, 'shop');
  assert.deepEqual(poolChoice(UNRESTRICTED, [], '101').pools, []);
  const oneId = { '/vms/200': { 'VM.Allocate': 1 }, '/pool/shop': { 'Pool.Allocate': 1 } };
  assert.deepEqual(poolChoice(oneId, [], '200'), { pools: ['shop'], required: false, pool: '' });
  assert.deepEqual(poolChoice(oneId, [], '201'), { pools: [], required: true, pool: '' });
});

test('the proposed network is one with SDN.Use', () => {
  const existing = ['vmbr0', 'vmbr1'];
  const own = { bridges: ['vmbr1'], network: { bridge: 'vmbr1', vlan: '10' } };
  assert.deepEqual(networkChoice(TENANT, existing, DEFAULT), own);
  assert.deepEqual(networkChoice(TENANT, [], DEFAULT), own, "the node's bridges are unknown");
  assert.equal(networkChoice(TENANT, existing, { bridge: 'vmbr1', vlan: '20' }).network.vlan, '20');
  assert.deepEqual(networkChoice(TENANT, ['vmbr0'], DEFAULT), { bridges: [], network: { bridge: '', vlan: '' } });
});

test('an administrator keeps his network where the node has it', () => {
  const wanted = { bridge: 'vmbr1', vlan: '5' };
  assert.deepEqual(networkChoice(UNRESTRICTED, ['vmbr0', 'vmbr1'], wanted), { bridges: ['vmbr0', 'vmbr1'], network: wanted });
  assert.deepEqual(networkChoice(UNRESTRICTED, ['lan'], wanted).network, { bridge: 'lan', vlan: '5' });
  assert.deepEqual(networkChoice(UNRESTRICTED, [], DEFAULT).network, DEFAULT);
});

test('a storage that is only audited takes no disks', () => {
  const storages = [{ storage: 'local' }, { storage: 'guests' }];
  assert.deepEqual(allocatable(TENANT, storages), [{ storage: 'guests' }]);
  assert.deepEqual(allocatable(UNRESTRICTED, storages), storages);
});

test('backups are restored and removed without Datastore.Allocate, other volumes are not', () => {
  const tenant = (privilege: string) => privilege === 'VM.Backup';
  assert.deepEqual(volumeActions('backup', tenant), { restore: true, remove: true });
  assert.deepEqual(volumeActions('iso', tenant), { restore: false, remove: false });
  assert.deepEqual(volumeActions('iso', () => true), { restore: false, remove: true });
  assert.deepEqual(volumeActions('backup', () => false), { restore: false, remove: false });
});
