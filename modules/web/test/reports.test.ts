// The JUnit report that tools.bash writes.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { test } from 'node:test';

test('the report of a failed test has no colour codes or control characters', () => {
  const directory = mkdtempSync(join(tmpdir(), 'reports-'));
  try {
    mkdirSync(join(directory, 'test'));
    ['node_modules', 'package.json'].forEach(name => symlinkSync(resolve(name), join(directory, name)));
    writeFileSync(join(directory, 'test/one.test.ts'), String.raw`import { test } from 'node:test'; test('fails', () => { throw new Error('a \x1b[2mdim\x1b[22m \x07é'); });`);
    const run = spawnSync('bash', ['-ec', 'source test/tools.bash; cd "$0"; run_tests test', directory], { env: { PATH: process.env.PATH } });
    assert.equal(run.status, 1);
    const report = readFileSync(join(directory, 'target/reports/TEST-console.xml'), 'utf8');
    assert.match(report, /<failure [^>]*a dim \uFFFDé/);
    assert.doesNotMatch(report, /(?![\t\n])\p{Cc}/u);
  } finally {
    rmSync(directory, { recursive: true });
  }
});
