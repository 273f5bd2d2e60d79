// What the first page says of links, witness, clocks, certificates and storages.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { StorageRow } from '../src/guests/guests';
import { inspect } from '../src/overview/infrastructure';

const DAY = 86400;
const storage = (name: string, node: string, disk: number, status = 'available') => ({ type: 'storage', storage: name, node, status, disk, maxdisk: 100 }) as StorageRow;
const link = (node: string, number: number, connected = 1) => ({ link: number, node, address: `10.0.${number}.1`, connected });

test('all is well in a few words', () => {
  const { facts, notices } = inspect({
    links: [link('a', 0), link('b', 0), link('a', 1), link('b', 1)],
    witness: { 'QNetd host': '10.0.1.9:5403', State: 'Connected' },
    clocks: { others: [{ node: 'b', 'ahead-ms': -12 }], findings: [] },
    certificates: new Map([['a', [{ filename: 'pve-ssl.pem', notafter: 400 * DAY }]]]),
    storages: [storage('shared', 'a', 40), storage('local', 'a', 60)],
    now: 0,
  });
  assert.deepEqual(notices, []);
  assert.deepEqual(
    facts.map(fact => fact.how.replaceAll('\u00a0', ' ')),
    ['2 links, all nodes connected', '10.0.1.9, connected', 'synchronized', 'valid for 400 days', 'all available; highest usage: local, 60%'],
  );
});

test('what is wrong is named, with its place', () => {
  const { facts, notices } = inspect({
    links: [link('a', 0), link('b', 0, 0)],
    witness: { 'QNetd host': '10.0.1.9:5403', State: 'Connect failed' },
    clocks: { others: [{ node: 'b', 'ahead-ms': 65_000 }], findings: [{ node: 'b', level: 'error', text: 'it is 65 s ahead' }] },
    certificates: new Map([['b', [{ filename: 'pve-ssl.pem', notafter: 3 * DAY }]]]),
    storages: [storage('nfs', 'a', 0, 'unknown'), storage('nfs', 'b', 0, 'unknown'), storage('local', 'b', 95)],
    now: 0,
  });
  assert.ok(facts.every(fact => fact.wrong));
  assert.deepEqual(notices.map(notice => notice.title), [
    'b cannot reach all nodes on link 0',
    'The QDevice is not responding',
    'The clock of b is out of sync',
    'A certificate of b expires soon',
    'Storage nfs is unreachable',
    'Storage local is nearly full',
  ]);
  assert.equal(notices[4].text, 'Affected nodes: a and b.');
});

test('a node on its own has storages and a certificate only', () => {
  assert.deepEqual(inspect({ links: [], certificates: new Map(), storages: [], now: 0 }), { facts: [], notices: [] });
});
