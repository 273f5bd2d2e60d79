// Whatever the sources send that cannot be undone is reached only through the component Confirm.
import assert from 'node:assert/strict';
import { readFileSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'svelte/compiler';

/** By the source text of a call, with all that is variable in its path. */
const IRREVERSIBLE = [
  /^call(?:<.*?>)?\((?:[^,]* )?'DELETE'/,
  /^call(?:<.*?>)?\('POST', \S*\/(?:rollback|template|initgpt|stop|restart|out|abort|drill|confirm|disarm-ha|status|config\/join|quorate\/update)[`']/,
  /^call(?:<.*?>)?\('POST', .*'(?:cycle|off)'/,
  /^call(?:<.*?>)?\('PUT', \S*\/(?:wipedisk|network)[`']/,
  /^call\b.*(?:revocation\(|regenerate:|skiplock:)/,
  // A guest's power, unless it is plainly a start.
  /^command\(\w+, (?!'start'|'resume')/,
];

const EXCEPTIONS = [
  // Editing a permission replaces its role.
  "access/EditPermission.svelte: call('PUT', '/access/acl', revocation(acl)) from access/EditPermission.svelte: {save}",
  // The function that stops guests also starts them.
  "guests/bulk.ts: command(guest, what) from guests/bulk.ts: powered('start')",
];

interface Part {
  type: string;
  start: number;
  end: number;
  file: string;
  text: string;
  parent?: Part;
  name?: string;
  id?: Part;
  key?: Part;
  callee?: Part;
  source?: { value: string };
  properties?: Part[];
}

/** All parts of a source's syntax tree. */
function partsOf(file: string, written: string): Part[] {
  const source = file.endsWith('.svelte') ? written : `<script lang="ts" module>${written.replaceAll('</script', '<\\/script')}</script>`;
  const parts = new Set<Part>();
  const look = (value: unknown, parent?: Part) => {
    if (typeof value === 'object' && value && !parts.has(value as Part)) {
      const inner = Object.values(value);
      const part = 'type' in value && 'start' in value ? (value as Part) : undefined;
      if (part) {
        parts.add(Object.assign(part, { file, parent, text: source.slice(part.start, part.end) }));
      }
      inner.forEach(each => look(each, part ?? parent));
    }
  };
  look(parse(source, { modern: true }));
  return [...parts];
}

const ancestors = (part: Part): Part[] => (part.parent ? [part.parent, ...ancestors(part.parent)] : []);

/** The `run` of a question or of `<Confirm>`, or the work of a form or bulk action that is marked as dangerous. */
function isConfirmed({ type, name, key, parent, properties }: Part): boolean {
  if (properties?.some(each => each.text === 'danger: true') && properties.some(each => each.key?.name === 'tells')) {
    return true;
  }
  if (type === 'Attribute') {
    return name === 'run' && parent?.name === 'Confirm';
  }
  const isQuestion = key?.name === 'run' && parent?.parent?.callee?.name === 'confirm';
  return type === 'Property' && (isQuestion || (key?.name === 'save' && Boolean(parent?.properties?.some(each => each.text === 'danger: true'))));
}

/** The calls that can be reached without a confirmation, each with the place from which. */
function unconfirmed(sources: [file: string, text: string][]) {
  const parts = sources.flatMap(([file, text]) => partsOf(file, text));
  const names = parts.filter(part => part.type === 'Identifier');
  const isFunction = (part: Part) => /Function/.test(part.type);

  function usesOf(id: Part): Part[] {
    const same = names.filter(each => each.name === id.name && each !== id && !(each.parent?.key === each && each.parent.text !== each.text) && !each.parent?.text.endsWith(`.${id.name}`));
    const imports = same.filter(each => each.parent?.type === 'ImportSpecifier' && id.file.startsWith(`${join(dirname(each.file), each.parent.parent?.source?.value ?? '')}.`));
    return same.filter(each => each.parent?.type !== 'ImportSpecifier' && [id, ...imports].some(({ file }) => file === each.file));
  }

  function openWays(part: Part, seen: Part[]): string[] {
    const above = ancestors(part);
    if (above.some(isConfirmed)) {
      return [];
    }
    const id = above.find((each, index) => each.id?.name && above.slice(0, index + 1).some(isFunction) && (isFunction(each) || isFunction(above[index - 1])))?.id;
    if (id && seen.includes(id)) {
      return [];
    }
    const uses = id ? usesOf(id) : [];
    return id && uses.length ? uses.flatMap(use => openWays(use, [...seen, id])) : [`${part.file}: ${id?.name ?? part.parent?.text.slice(0, 60)}`];
  }

  const calls = parts.filter(part => part.type === 'CallExpression' && /^(?:call|command)$/.test(part.callee?.name ?? '') && IRREVERSIBLE.some(pattern => pattern.test(part.text)));
  return { calls, open: calls.flatMap(call => [...new Set(openWays(call, []))].map(way => `${call.file}: ${call.text.slice(0, 70)} from ${way}`)) };
}

test('every irreversible call is reached only through a confirmation', context => {
  const files = (readdirSync('src', { recursive: true }) as string[]).filter(name => /(?<!\.d)\.(?:svelte|ts)$/.test(name));
  const { calls, open } = unconfirmed(files.map(name => [name, readFileSync(join('src', name), 'utf8')]));
  context.diagnostic(`${calls.length} calls`);
  assert.deepEqual(IRREVERSIBLE.filter(pattern => !calls.some(call => pattern.test(call.text))), [], 'patterns that find nothing');
  assert.deepEqual(open, EXCEPTIONS);
});

test('a second way to a confirmed call is found', () => {
  const removal: [string, string] = ['removal.ts', "export const remove = () => call('DELETE', '/pools'); export const ask = () => confirm({ run: remove });"];
  const using = (markup: string): [string, string] => ['Page.svelte', `<script>import { remove } from './removal';</script>${markup}`];
  assert.equal(unconfirmed([removal, using('<Confirm run={remove} />')]).open.length, 0);
  assert.equal(unconfirmed([removal, using('<Dialog run={remove} />')]).open.length, 1);
  assert.equal(unconfirmed([removal, using('<button onclick={() => remove()}></button>')]).open.length, 1);
});
