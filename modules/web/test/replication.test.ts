import assert from 'node:assert/strict';
import { test } from 'node:test';
import { health } from '../src/replication/jobs';

test('a job is ok only when its guest can fail over to the replica', () => {
  const synced = { id: '100-0', last_sync: 1000, fail_count: 0 };
  assert.equal(health(synced), 'ok');
  assert.equal(health(undefined), 'warn');
  assert.equal(health({ ...synced, last_sync: 0 }), 'warn');
  assert.equal(health({ ...synced, warning: 'scsi1 has replicate=0' }), 'warn');
  assert.equal(health({ ...synced, error: 'scsi1 is not in the replica' }), 'bad');
});
