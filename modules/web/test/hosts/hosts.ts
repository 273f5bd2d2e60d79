// The Debian hosts of dist/src/test/hosts/browser.bash.
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';
import { promisify } from 'node:util';
import { closeBrowser } from '../browser/visitor';
import { explained, visitAt, type Visit } from '../lab/visitor';

const WORK = process.env.QUORATE_HOSTS;

export const root = { user: 'root', password: readFileSync(`${WORK}/password`, 'utf8').trim() };

export const FIRST_CONSOLE = 'https://10.89.0.1:8006/';

/** Runs shell commands on a host, up to the first that fails. */
export const on = async (host: number, ...commands: string[]) =>
  (await promisify(execFile)('bash', [`${WORK}/on`, String(host), 'sh', '-ec', commands.join('\n')])).stdout.trim();

after(closeBrowser);

/** A test that root does in the first host's console. */
export function task(title: string, hash: string, play: (visit: Visit) => Promise<void>) {
  test(title, async context => {
    const visited = await visitAt(FIRST_CONSOLE + hash, root);
    context.after(visited.end);
    await explained([visited], () => play(visited));
  });
}
