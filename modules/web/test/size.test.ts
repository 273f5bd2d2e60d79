// What a browser must fetch before it shows the overview. It needs the result of ./build.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';

const BUILT = 'target/classes/console';
const LIMIT_BYTES = 130_000;

const read = (name: string) => readFileSync(join(BUILT, name), 'utf8');
const matches = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map(found => `assets/${basename(found[1])}`);

/** The files, with all that they import statically. */
function withImports(names: string[]): Set<string> {
  const found = new Set(names);
  for (const name of found) {
    matches(read(name), /(?:\bfrom|\bimport)\s*"(\.\/[^"]+\.js)"/g).forEach(each => found.add(each));
  }
  return found;
}

/** What Vite fetches along with a dynamically imported chunk: its imports and their style sheets. */
function preloaded(importer: string, chunk: string): string[] {
  const table = JSON.parse(/m\.f=(\[.*?\])/.exec(importer)?.[1] ?? '[]') as string[];
  const indexes = /__vite__mapDeps\((\[[\d,]*\])\)/.exec(importer.slice(importer.indexOf(`import(\`./${basename(chunk)}\`)`)))?.[1] ?? '[]';
  return (JSON.parse(indexes) as number[]).map(index => table[index]);
}

test('the first load, up to the overview, is under 130 kB compressed', context => {
  const overview = readdirSync(join(BUILT, 'assets')).filter(name => /^Overview-.*\.js$/.test(name)).map(name => `assets/${name}`);
  assert.equal(overview.length, 1, 'run ./build first');
  const frame = withImports(matches(read('index.html'), /"\/console\/(assets\/[^"]+)"/g));
  const along = preloaded([...frame].map(read).find(text => text.includes(`import(\`./${basename(overview[0])}\`)`)) ?? '', overview[0]);
  assert.ok(along.includes(overview[0]), 'the frame does not load the overview as this test expects');

  const files = ['index.html', 'mark.svg', ...withImports([...frame, ...along])];
  const bytes = files.reduce((sum, name) => sum + gzipSync(read(name)).length, 0);
  context.diagnostic(`${bytes} bytes in ${files.length} files`);
  assert.ok(bytes < LIMIT_BYTES, `${bytes} bytes in ${files.join(' ')}`);
});
