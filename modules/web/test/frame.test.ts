// The logic of the tree, the drawer and the browser's title.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { holdsAnywhere } from '../src/api/permissions';
import { parse } from '../src/frame/route';
import { subjectOf } from '../src/frame/title';
import { rowsOf, stepFrom, treeOf, type View } from '../src/frame/tree';
import type { Resource } from '../src/guests/guests';
import { newest, result, tally, title, type Task } from '../src/tasks/tasks';
import { moment } from '../src/ui/units';

const RESOURCES = [
  { id: 'node/a', type: 'node', node: 'a', status: 'online' },
  { id: 'node/b', type: 'node', node: 'b', status: 'offline' },
  { id: 'qemu/100', type: 'qemu', vmid: 100, name: 'web', node: 'a', status: 'running', tags: 'x;y;x' },
  { id: 'lxc/101', type: 'lxc', vmid: 101, name: 'dns', node: 'b', status: 'unknown', pool: 'shop' },
  { id: 'storage/a/nas', type: 'storage', node: 'a', storage: 'nas', status: 'available' },
] as Resource[];

const rows = (view: View, wanted = '', folded: string[] = []) => rowsOf(treeOf('lyon', view, RESOURCES, wanted), new Set(folded));
const outline = (...given: Parameters<typeof rows>) => rows(...given).map(row => '-'.repeat(row.depth) + row.name).join(' ');

test('the tree in each view, folded and searched', () => {
  assert.equal(outline('node'), 'lyon -a --web --nas -b --dns');
  assert.equal(outline('node', '', ['node/a']), 'lyon -a -b --dns');
  assert.equal(outline('kind'), 'lyon -Nodes --a --b -Virtual machines --web -Containers --dns -Storage --nas');
  assert.equal(outline('pool'), 'lyon -shop --dns -no pool --web');
  assert.equal(outline('tag'), 'lyon -x --web -y --web -untagged --dns');
  assert.equal(outline('node', 'NAS'), 'lyon -a --nas');
  assert.equal(rows('node', 'dns').find(row => row.hit)?.href, '#/guest/101');
  assert.deepEqual(rows('node').map(row => row.summary).filter(Boolean), ['1 of 2 running', '1 running', 'offline']);
});

test('keys move within the tree', () => {
  assert.deepEqual(['ArrowUp', 'ArrowDown', 'ArrowLeft', 'ArrowRight', 'Home', 'End', 'x'].map(key => stepFrom(rows('node'), 3, key, 10)), [2, 4, 1, 3, 0, 5, undefined]);
});

test('the title names the object', () => {
  assert.deepEqual(['#/guest/100/hardware', '#/guest/999', '#/node/a', '#/console/101'].map(hash => subjectOf(parse(hash), RESOURCES)), ['web (100)', '999', 'a', 'Console of dns (101)']);
});

test('tasks at work come first, and an open console is none', () => {
  const day = new Date(2026, 5, 5, 0, 5, 9);
  const at = day.getTime() / 1000;
  const tasks = [{ type: 'vncproxy' }, { type: 'vzstart', endtime: at, status: 'no disk\nmore' }, { type: 'qmstop', endtime: at - 3600, status: 'timeout' }, { type: 'vzdump' }] as Task[];
  assert.deepEqual(newest(tasks).map(task => task.type), ['vzdump', 'vncproxy', 'vzstart', 'qmstop']);
  assert.deepEqual(tally(tasks, day), { running: 1, consoles: 1, failed: 1 });
  assert.equal(result(tasks[1]), 'no disk');
  assert.deepEqual([title({ type: 'vzstart', id: '101' }, 'dns'), title({ type: 'vzdump', id: '' }), title({ type: 'constructor', id: '1' })], ['Start dns (101)', 'Backup job', 'constructor: 1']);
  assert.equal(moment(at, day), '00:05:09');
});

test('a privilege counts only on a path where it has an effect', () => {
  const role = { 'VM.Audit': 1, 'Datastore.Audit': 1, 'Pool.Audit': 1, 'User.Modify': 1 };
  const usable = (path: string) => Object.keys(role).filter(privilege => holdsAnywhere({ [path]: role }, privilege));
  assert.deepEqual(['/vms/100', '/pool/shop', '/'].map(usable), [['VM.Audit'], ['VM.Audit', 'Datastore.Audit', 'Pool.Audit'], Object.keys(role)]);
});
