import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hasReplicableDisk, health } from '../src/replication/jobs';

test('a job is ok only when its guest can fail over to the replica', () => {
  const synced = { id: '100-0', last_sync: 1000, fail_count: 0 };
  assert.equal(health(synced), 'ok');
  assert.equal(health(undefined), 'warn');
  assert.equal(health({ ...synced, last_sync: 0 }), 'warn');
  assert.equal(health({ ...synced, warning: 'scsi1 has replicate=0' }), 'warn');
  assert.equal(health({ ...synced, error: 'scsi1 is not in the replica' }), 'bad');
});

test('shared disks, CDs, bind mounts and excluded disks leave nothing to replicate', () => {
  const config = { scsi0: 'nas:a', scsi1: 'local:b,replicate=0', ide2: 'local:iso/a.iso,media=cdrom', mp0: '/srv,mp=/srv', description: 'a:b' };
  assert.equal(hasReplicableDisk(config, ['nas']), false);
  assert.equal(hasReplicableDisk({ ...config, rootfs: 'local:c,size=1G' }, ['nas']), true);
});
