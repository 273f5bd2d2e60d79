// Charts over time: a node's history and what the console saw since.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lastMinutes, untilNow, type Row } from '../src/charts/history';

const rows = (...cpus: (number | undefined)[]): Row[] => cpus.map((cpu, index) => ({ time: (index + 1) * 60, ...(cpu === undefined ? {} : { cpu }) }));
const drawn = (told: Row[]) => told.map(row => [row.time, row.cpu]);
const seen = (...times: number[]) => times.map(time => ({ time, cpu: time / 1000 }));

test('the history goes on with what was seen since, in its own steps', () => {
  assert.deepEqual(drawn(untilNow(rows(0.1, 0.2, undefined), seen(117, 120, 130, 140, 181))), [[60, 0.1], [120, 0.2], [140, 0.135], [181, 0.181]]);
});

test('a gap stays a gap: within the history, at its end, and without rows', () => {
  assert.deepEqual(drawn(untilNow(rows(0.1, undefined, 0.3), [])), [[60, 0.1], [120, undefined], [180, 0.3]]);
  assert.deepEqual(drawn(untilNow(rows(0.1, undefined, undefined, undefined, undefined), seen(310))), [[60, 0.1], [120, undefined], [121, undefined], [310, 0.31]]);
  assert.deepEqual(drawn(untilNow([...rows(0.1, 0.2), { time: 600, cpu: 0.6 }], [])), [[60, 0.1], [120, 0.2], [121, undefined], [600, 0.6]]);
});

test('the last minutes are what was seen, and the history where nobody looked', () => {
  assert.deepEqual(drawn(lastMinutes(rows(0.1, 0.2, 0.3, 0.4), seen(190, 193), 193)), [[60, 0.1], [120, 0.2], [190, 0.19], [193, 0.193]]);
  assert.deepEqual(drawn(lastMinutes([], seen(190, 193, 900), 900)), [[190, 0.19], [193, 0.193], [194, undefined], [900, 0.9]]);
  assert.deepEqual(drawn(lastMinutes(rows(0.1), [], 5000)), []);
});
