// Which sentences the console can say: the texts given to t('…') and n(…, '…', '…') in its sources.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const TEXT = String.raw`'((?:[^'\\]|\\.)*)'`;
const CALLS = [new RegExp(String.raw`\bt\(\s*${TEXT}`, 'g'), new RegExp(String.raw`\bn\([^';]*,\s*${TEXT},\s*${TEXT}`, 'g')];

const written = (text: string) => text.replaceAll("\\'", "'").replaceAll('\\u00a0', '\u00a0').replaceAll('\\n', '\n');

export function sentences(): Set<string> {
  const found = new Set<string>();
  for (const name of readdirSync('src', { recursive: true }) as string[]) {
    if (/\.(svelte|ts)$/.test(name)) {
      const source = readFileSync(join('src', name), 'utf8');
      for (const call of CALLS) {
        for (const [, ...texts] of source.matchAll(call)) {
          texts.forEach(text => found.add(written(text)));
        }
      }
    }
  }
  return found;
}
