// Backup jobs and their results.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { jobEdits, retentionOf, runValues, scheduleOf, selectionOf, selectionValues, type Job } from '../src/backup/jobs';
import { guestOutcome, runOutcome } from '../src/backup/results';
import { retentionText } from '../src/backup/retention';
import type { Guest } from '../src/guests/guests';

const OLD: Job = { id: 'old', type: 'vzdump', enabled: 1, dow: 'sat', starttime: '02:00', vmid: '100,101', exclude: '101', maxfiles: 3, script: '/root/hook' };

test('an edit leaves older options alone, or replaces them together', () => {
  const before = { schedule: scheduleOf(OLD), 'prune-backups': retentionOf(OLD), ...selectionValues(selectionOf(OLD)) };
  assert.deepEqual(before, { schedule: 'sat 02:00', 'prune-backups': 'keep-last=3', all: '', pool: '', vmid: '100', exclude: '' });
  assert.deepEqual(jobEdits(OLD, before, before), {});
  assert.deepEqual(jobEdits(OLD, before, { ...before, schedule: '03:00' }), { schedule: '03:00', delete: 'dow,starttime' });
  assert.deepEqual(jobEdits(OLD, before, { ...before, vmid: '100,101' }), { delete: 'exclude' });
  assert.deepEqual(jobEdits(OLD, before, { ...before, 'prune-backups': '' }), { delete: 'maxfiles' });
});

test('a run has the options of its job, and the guests of its node', () => {
  const own = [{ vmid: 100 } as Guest];
  assert.deepEqual(runValues(OLD, own), { vmid: '100', exclude: '101', maxfiles: '3', script: '/root/hook' });
  assert.deepEqual(runValues({ id: 'all', enabled: 0, all: 1, schedule: 'daily', comment: 'x' }, own), { all: '1' });
});

test('only a recorded success without a later due run is green', () => {
  const run = { node: 'a', endtime: 1, guests: 2, failed: 0 };
  assert.deepEqual([run, { node: 'a' }, { ...run, due: 2 }, { ...run, failed: 1 }, { ...run, error: 'no storage' }].map(each => runOutcome(each).tone), ['ok', 'off', 'warn', 'bad', 'bad']);
  assert.deepEqual([{ success: 1 }, {}, { success: 1, due: 2 }, { success: 1, failure: 2 }].map(each => guestOutcome({ vmid: 100, jobs: [], ...each }).tone), ['ok', 'off', 'warn', 'bad']);
  assert.deepEqual([{ removed: 2 }, { success: 1, removed: 2 }].map(each => guestOutcome({ vmid: 100, jobs: [], ...each }).tone), ['warn', 'off']);
  assert.equal(runOutcome({ ...run, due: 2 }, 'UPID:a').word, 'in progress');
});

test('a retention without a count keeps everything', () => {
  assert.deepEqual(['keep-weekly=4,keep-daily=7', 'keep-all=1', 'keep-last=0'].map(retentionText), ['7 daily and 4 weekly', 'keep all', 'keep all']);
});
