// The loss of a node, from the cluster's ledger to a story.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { losses, type Entry, type Ledger } from '../src/incidents/losses';
import { phases, restarts, silenceMs, span, summary, timeline } from '../src/incidents/story';
import type { Task } from '../src/tasks/tasks';

const AT = 1_790_000_000_400;

const plain = (text: string) => text.replaceAll('\u00a0', ' ');
const entry = (kind: string, ms: number, detail = '', by = 'node2'): Entry => ({ kind, at_ms: AT + ms, since_loss_ms: ms, by, detail });
const ledger = (evidence: Entry[], more: Partial<Ledger> = {}): Ledger => ({ node: 'node1', member: 0, evidence, history: [], ...more });
const fenced = [entry('membership-lost', 0), entry('fence-agent-off', 1100, 'bmc1'), entry('read-back-off', 1300, 'bmc1: 1 of 2'), entry('read-back-off', 1500, 'bmc1: 2 of 2')];

const start = (id: string, seconds: number, took: number, more: Partial<Task> = {}): Task => {
  const starttime = Math.floor(AT / 1000) + seconds;
  return { upid: `${id}-${seconds}`, node: 'node2', type: 'qmstart', id, user: 'root@pam', starttime, endtime: starttime + took, status: 'OK', ...more };
};

test('a loss that is over tells from its evidence what proved it', () => {
  const over = (...more: Entry[]) => losses([ledger([], { history: [[...fenced, ...more, entry('returned', 60_000)]] })])[0];
  assert.deepEqual([over().proof, over().returned], [{ kind: 'read-back-off', ms: 1500 }, AT + 60_000]);
  assert.equal(over(entry('fence-failed', 1600, 'pdu: attempt 1 of 3')).proof, undefined);
  assert.deepEqual(over(entry('lease-expired', 62_000)).proof, { kind: 'lease-expired', ms: 62_000 });
});

test('the newest loss comes first, and one without evidence is none', () => {
  const old = fenced.map(each => ({ ...each, at_ms: each.at_ms - 1e6 }));
  assert.deepEqual(losses([ledger([], { node: 'node3' }), ledger(fenced, { history: [old] })]).map(loss => loss.at - AT), [0, -1e6]);
});

test('a node that was lost again was back meanwhile, also when nobody wrote that down', () => {
  const moment = [{ ...entry('membership-lost', 0), at_ms: AT - 60_000 }];
  assert.deepEqual(losses([ledger(fenced, { history: [moment] })]).map(loss => loss.away), [true, false]);
});

test('a daemon that was started again counts again: then the clock on the wall tells', () => {
  const [loss] = losses([ledger([entry('membership-lost', 0), { ...entry('lease-expired', 90_000), since_loss_ms: 10 }])]);
  assert.equal(loss.proof?.ms, 90_000);
});

test('the starts that belong to it are those of HA on other nodes, after the proof', () => {
  const [loss] = losses([ledger(fenced)]);
  const told = restarts(loss, [
    start('100', 2, 2),
    start('101', 2, 1, { status: 'no bridge' }),
    start('101', 5, 1, { node: 'node3' }),
    start('102', 3, 1, { status: 'no memory' }),
    start('103', -9, 1),
    start('104', 3, 1, { user: 'ops@pve' }),
    start('105', 3, 1, { node: 'node1' }),
    start('106', 3000, 1),
  ]);
  assert.deepEqual(told.map(({ vmid, node, ms }) => [vmid, node, ms]), [['100', 'node2', 4100], ['101', 'node3', 6100], ['102', 'node2', undefined]]);
  assert.equal(plain(summary(loss, told, 2200)), 'node1 stopped responding. Its 2 guests failed over in about 8 s.');
  assert.deepEqual(phases(loss, told, 2200, AT / 1000 + 2).map(part => [part.what, Math.round(part.ms)]), [['to detect', 2200], ['to fence', 1500], ['to schedule', 1000], ['to start', 3600]]);
  assert.deepEqual(timeline(loss, told).map(one => [one.ms, one.what]).slice(-2), [[1500, 'Fenced: its guests can fail over'], [6100, 'Its 2 guests are running again']]);
});

test('without proof nothing is started, and the page says so', () => {
  const [loss] = losses([ledger([entry('membership-lost', 0)])]);
  assert.equal(span(loss), undefined);
  assert.deepEqual(restarts(loss, [start('100', 2, 2)]), []);
  assert.equal(summary(loss, [], 0), 'node1 has failed and is not fenced yet.');
  assert.equal(phases(loss, [], 1).length, 1);
});

test('how long Corosync waits for a silent node', () => {
  assert.deepEqual([silenceMs({}, 2), silenceMs({ token: '1000' }, 3), silenceMs({ token: 1000, token_coefficient: 0 }, 9)].map(Math.round), [6600, 3630, 2200]);
});
