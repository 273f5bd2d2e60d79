// How the console presents the server's health report.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Guest, StorageRow } from '../src/guests/guests';
import { certainFailures, headline, membership, shortages } from '../src/overview/headline';
import { linksOf } from '../src/overview/links';
import { named, select, signOf, type Finding, type Report } from '../src/overview/report';
import { storageUse } from '../src/overview/usage';
import { finding, report } from './mock/health';

const warning = (id: string, more: Partial<Finding> = {}) => finding(id, 'warning', 'it failed', 'Repair it.', more);
const said = (known?: Report, tolerated = 1) => headline(known, tolerated).replaceAll('\u00a0', ' ');

test('only the server declares the cluster healthy', () => {
  assert.equal(said(report([])), 'Healthy; the cluster tolerates 1 node failure.');
  assert.equal(said(report([]), 0), 'All health checks passed.');
  assert.equal(said(), 'The cluster’s health is unknown.');
  assert.equal(said({ ...report([]), status: 'unknown' }), 'Some health checks could not be completed.');
  assert.equal(said({ ...report([]), status: 'warning', hidden: 1 }), 'Warning: 1 issue needs attention.');
  assert.equal(said(report([warning('quorum/margin', { explains: [warning('failover/capacity')] })])), 'HA at risk: 1 issue needs attention.');
});

test('a single node is not called a cluster', () => {
  assert.match(membership([{ type: 'node', name: 'node1', online: 1 }]), /^This is a standalone node\./);
});

test('a check is green only if it has verified everything', () => {
  const check = { name: 'backups', status: 'ok', summary: '', age: 0 } as const;
  assert.deepEqual([check, { ...check, partial: 1 }, { ...check, unused: 1 }, { ...check, unused: 1, status: 'unknown' as const }].map(one => signOf(one).tone), ['ok', 'off', 'off', 'warn']);
});

test('a selection finds effects, and causes that affect the guest', () => {
  const known = report([warning('nodes/offline:a', { node: 'a', guests: [{ vmid: 100, name: 'web', type: 'qemu' }], explains: [warning('replication/101-0', { 'vmid': '101', 'job-id': '101-0' })] })]);
  const ids = (selection: Parameters<typeof select>[1]) => select(known, selection).map(({ id }) => id).join();
  assert.deepEqual([{}, { vmid: 100 }, { vmid: 101 }, { check: 'replication' }, { job: '101-0', node: 'a' }].map(ids), ['nodes/offline:a', 'nodes/offline:a', 'replication/101-0', 'replication/101-0', '']);
});

test('a finding links to the pages of its check and its subject', () => {
  const findings = [warning('ha/vm:107', { vmid: '107' }), warning('space/storage:local:a', { storage: 'local', node: 'a' }), warning('links/0', { node: 'a' }), warning('configuration/jobs.cfg'), warning('versions/mixed')];
  assert.deepEqual(findings.map(one => linksOf(one).map(({ href }) => href).join()), ['#/ha,#/guest/107', '#/storage/local?node=a', '#/node/a', '#/health', '']);
});

test('a fence device is tested with its button, not with a command', () => {
  assert.match(linksOf(warning('fence-devices/a:bmc', { remedy: "Run 'quorate fence test a'.", 'remedy-coded': { code: 'sentence', text: '', args: { clause: { code: 'fence.test.now', text: '', args: { node: 'a' } } } } }))[0].hint ?? '', /Fencing tab/);
  assert.equal(linksOf(warning('fence-devices/a:bmc', { remedy: 'Check its cable.' }))[0].hint, undefined);
});

test('the Replication page replaces the command that lists the jobs', () => {
  assert.equal(linksOf(finding('replication/1-0', 'warning', '', { code: 'remedy.replication', text: '', args: { risk: { code: 'verbatim', args: {}, text: 'It has no replica.' } } }))[0].hint, 'It has no replica.');
});

test('a guest is named where it is the subject, but not in a command', () => {
  const guests = [{ vmid: 100, name: 'web' }] as Guest[];
  assert.equal(named("without a, vm:100 cannot run (run 'ha-manager set vm:100')", guests), "without a, web (100) cannot run (run 'ha-manager set vm:100')");
  assert.equal(named('The last backup of VM 100 failed', guests), 'The last backup of web (100) failed');
  assert.equal(named('la VM 100 est arrêtée', guests), 'la VM web (100) est arrêtée');
  assert.equal(named('ct:1000 is down', guests), 'ct:1000 is down');
});

test('a local storage is shown by its fullest node, and a disabled one is not inactive', () => {
  const row = (node: string, more: object) => ({ storage: 'local', node, status: 'available', shared: 0, ...more }) as StorageRow;
  const [use] = storageUse([row('a', { disk: 50, maxdisk: 100 }), row('b', { disk: 9, maxdisk: 10 }), row('c', { status: 'unknown', absent: 0 }), row('d', { status: 'unknown' })]);
  assert.deepEqual([use.fullest?.node, use.inactive], ['b', ['c']]);
});

test('an estimated failover capacity is not promised', () => {
  assert.deepEqual([undefined, { absorbs: 2, exact: 0, text: '' }, { absorbs: 2, exact: 1, text: '' }].map(certainFailures), [0, 0, 2]);
});

test('a shortage is named, and replaces only a healthy heading', () => {
  const found = shortages([{ node: 'a', cpu: 1, mem: 1, maxmem: 4 }, { node: 'b', cpu: 0, mem: 4, maxmem: 4 }, { node: 'c' }]);
  assert.deepEqual(found, ['Memory is low on b.', 'CPU usage is high on a.']);
  assert.equal(headline(report([]), 1, [], found[0]), found[0]);
  assert.match(headline(report([warning('quorum/lost')]), 1, [], found[0]), /^No quorum/);
});
