// The texts of HA's configuration, as the forms read and write them.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { joinOptions, kindOf, outletsOf, placesOf, splitOptions } from '../src/fencing/devices';
import { checkText, parseCheck } from '../src/ha/check';
import { nodesText, parseNodes } from '../src/ha/rules';
import { cause, findIncident, outcome, type Incident } from '../src/incidents/incident';
import { timeline } from '../src/incidents/timeline';
import { ticks } from '../src/whatif/forecast';

test("a fence device's options without a field are kept as they are written", () => {
  const { fields, others } = splitOptions('login="a \\"b" systems_uri="/x y" ssl_insecure=1 verbose', 'redfish');
  assert.deepEqual([fields, others], [{ ipport: '', systems_uri: '/x y', ssl_insecure: '1' }, 'login="a \\"b" verbose']);
  assert.equal(joinOptions({ ...fields, ssl_insecure: '' }, others), 'systems_uri="/x y" login="a \\"b" verbose');
  assert.deepEqual([kindOf('fence_ilo5'), kindOf('fence_amt')], ['ipmi', 'other']);
  const places = ['node1/3', 'node1/4', 'node2'];
  assert.deepEqual(placesOf(['node1', 'node2'], outletsOf(places)), places);
});

test('checks and priorities are written as they were read', () => {
  const checks = ['agent', 'delay:0', 'delay:45', 'tcp:[fd00::7]:5432', 'https://db/health?x=1'];
  assert.deepEqual(checks.map(parseCheck).map(checkText), checks);
  assert.equal(nodesText(['a', 'b'], parseNodes('a:2,b')), 'a:2,b');
});

test("an incident is found by its number, or as a node's last one before a time", () => {
  const all = [3, 2, 1].map(number => ({ number, lost: number * 100, nodes: [{ node: number === 2 ? 'b' : 'a' }] }) as Incident);
  assert.deepEqual([findIncident(all, '2'), findIncident(all, 'a'), findIncident(all, 'a', 250), findIncident(all, 'a', 50)].map(found => found?.number), [2, 3, 1, undefined]);
  // The failover was decided in the second of the failure, and is dated by its beginning.
  assert.equal(findIncident(all, 'a', 299.1)?.number, 3);
});

test('the time axis ends after the last start', () => {
  assert.deepEqual([ticks(8), ticks(50), ticks(130)], [[0, 2, 4, 6, 8, 10], [0, 10, 20, 30, 40, 50, 60], [0, 30, 60, 90, 120, 150]]);
});

test('an incident in which guests were only held names no failure', () => {
  const holds = { nodes: ['node1'], resumed: 1, stopped: 0, seconds: 12, only: 1, guests: [{ vmid: 100, node: 'node1', since: 50, seconds: 12, reason: '' }] };
  const held: Incident = { number: 1, lost: 50, open: 0, settled: 1, counts: { guests: 0, recovered: 0, down: 0 }, nodes: [], phases: [], guests: [], holds, text: '' };
  assert.match(`${cause(held)} ${outcome(held)}`, /^The HA lease expired on node1\. 1 guest resumed after a hold of 12\S*\ss\.$/);
  assert.deepEqual(timeline(held).map(event => event.time), [50, 62]);
});
