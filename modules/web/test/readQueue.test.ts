// Slow nodes leave connections for the others.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as settled } from 'node:timers/promises';
import { request } from '../src/api/request';

test('two slow nodes delay only their own reads, and an abandoned read frees its connection', async context => {
  const hanging: string[] = [];
  context.mock.method(globalThis, 'fetch', async (url: string, { signal, method }: RequestInit) => {
    if (method !== 'GET' || !url.includes('slow')) {
      return new Response('{"data":1}');
    }
    hanging.push(url.replace('/api2/json/nodes/', ''));
    return new Promise((_, fail) => signal?.addEventListener('abort', fail));
  });
  const reads = ['slow1/a', 'slow1/b', 'slow1/c', 'slow1/d', 'slow2/a', 'slow2/b'].map(path => {
    const wanted = new AbortController();
    request('GET', `/nodes/${path}`, {}, '', wanted.signal).catch(() => {});
    return wanted;
  });
  const others = ['/nodes/fast/a', '/nodes/fast/b', '/cluster/resources'].map(path => request('GET', path, {}, ''));
  assert.deepEqual(await Promise.all([...others, request('POST', '/nodes/slow1/e', {}, '')]), [1, 1, 1, 1]);
  assert.deepEqual(hanging, ['slow1/a', 'slow1/b', 'slow2/a']);
  reads[2].abort();
  reads[0].abort();
  await settled();
  assert.deepEqual(hanging.slice(3), ['slow1/d']);
  reads.forEach(read => read.abort());
});

for (const count of [3, 6]) {
  test(`${count} hung nodes give way to one that answers, and their reads still end`, async context => {
    context.mock.timers.enable();
    const hanging = new Set<() => void>();
    let recovered = false;
    context.mock.method(globalThis, 'fetch', async (url: string, { signal }: RequestInit) => {
      assert.ok(hanging.size < 4);
      if (url.includes('hung') && !recovered) {
        await new Promise<void>((answer, fail) => {
          hanging.add(answer);
          signal?.addEventListener('abort', () => hanging.delete(answer) && fail(signal.reason));
        });
      }
      return new Response('{"data":1}');
    });
    const read = (path: string) => request('GET', `/nodes/${path}`, {}, '');
    const hung = Array.from({ length: count * 3 }, (_, index) => read(`hung${Math.floor(index / 3)}/${index}`));
    const answered: string[] = [];
    read('fast/a').then(() => answered.push('a'));
    for (let second = 0; second < 6; second++) {
      await settled();
      context.mock.timers.tick(1000);
    }
    await settled();
    read('fast/b').then(() => answered.push('b'));
    await settled();
    const inTime = [...answered];
    recovered = true;
    hanging.forEach(answer => answer());
    hanging.clear();
    assert.ok((await Promise.all(hung)).every(data => data === 1));
    assert.deepEqual(inTime, ['a', 'b']);
  });
}

test('a Ceph that hangs does not delay the other reads of its node', async context => {
  const sent: string[] = [];
  context.mock.method(globalThis, 'fetch', (url: string, { signal }: RequestInit) => {
    sent.push(url.replace('/api2/json/nodes/node1/', ''));
    return new Promise((_, fail) => signal?.addEventListener('abort', fail));
  });
  const wanted = new AbortController();
  ['ceph/osd', 'ceph/pool', 'ceph/rules', 'disks/list'].forEach(path => request('GET', `/nodes/node1/${path}`, {}, '', wanted.signal).catch(() => {}));
  await settled();
  wanted.abort();
  assert.deepEqual(sent, ['ceph/osd', 'ceph/pool', 'disks/list']);
});
