// What the console asks of the API is what the API's table of methods has, parameter by parameter.
import assert from 'node:assert/strict';
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import ts from 'typescript';
import { isGenerated, parsed } from './answerShapes';

interface Asked {
  where: string;
  verb: string;
  path: string;
  names: string[];
}

/** Names in an object, also in those that are spread into it under a condition. */
function namesIn(node: ts.Node): string[] {
  const own = (ts.isPropertyAssignment(node) || ts.isShorthandPropertyAssignment(node)) && (ts.isIdentifier(node.name) || ts.isStringLiteral(node.name)) ? [node.name.text] : [];
  return [...own, ...(node.getChildren().flatMap(namesIn))];
}

const isText = (node: ts.Node) => ts.isTemplateExpression(node) || ts.isStringLiteral(node) || ts.isNoSubstitutionTemplateLiteral(node);

/** A path as it is written; what a template leaves open is a * in it. */
const written = (node: ts.Node) => node.getText().slice(1, -1).replace(/\$\{(?:[^{}]|\{[^{}]*\})*\}/g, '*');

/** All texts below a node that are paths, the outermost each. */
const pathsIn = (node: ts.Node): string[] => (isText(node) ? [written(node)].filter(path => /^\*?\//.test(path)) : node.getChildren().flatMap(pathsIn));

/** `call('POST', '/path', { … })` and `live(() => '/path?…')` in a source. */
function calls(where: string, text: string): Asked[] {
  const found: Asked[] = [];
  const look = (node: ts.Node) => {
    if (ts.isCallExpression(node) && node.expression.getText() === 'call' && ts.isStringLiteral(node.arguments[0])) {
      const [verb, path, parameters] = node.arguments;
      found.push({ where, verb: (verb as ts.StringLiteral).text, path: isText(path) ? written(path) : '*', names: parameters && ts.isObjectLiteralExpression(parameters) ? namesIn(parameters) : [] });
    }
    if (ts.isCallExpression(node) && /^live(?:Each)?$/.test(node.expression.getText())) {
      for (const path of pathsIn(node.arguments[0])) {
        found.push({ where, verb: 'GET', path: path.split('?')[0], names: [...path.matchAll(/[?&]([\w-]+)=/g)].map(([, name]) => name) });
      }
    }
    node.forEachChild(look);
  };
  look(ts.createSourceFile(where, text, ts.ScriptTarget.Latest, true));
  return found;
}

const SOURCES = (readdirSync('src', { recursive: true }) as string[]).filter(name => /\.(svelte|ts)$/.test(name)).map((name): [string, string] => [name, readFileSync(join('src', name), 'utf8')]);
const asked = SOURCES.flatMap(([name, text]) => (name.endsWith('.svelte') ? [...text.matchAll(/<script[^>]*>(.*?)<\/script>/gs)].flatMap(found => calls(name, found[1])) : calls(name, text))).filter(({ path }) => path !== '*');

const TABLE = [...readFileSync('../../docs/reference/api.md', 'utf8').matchAll(/^\| `(\w+) (\/\S*)` \| [^|]* \| ([^|]*) \|/gm)].map(([, verb, path, names]) => ({ verb, path, names: names.replaceAll('*', '').split(',').map(name => name.trim()) }));

/** Whether a path leads to a method; a * at its beginning stands for several parts. */
function leads(path: string, method: string): boolean {
  const parts = path.replace(/^\*/, '').split('/');
  const there = method.split('/').slice(path.startsWith('*') ? -parts.length + 1 : 0);
  const own = path.startsWith('*') ? parts.slice(1) : parts;
  return own.length === there.length && own.every((part, index) => there[index].startsWith('{') || part === '*' || part === there[index]);
}

test('every call is one that the API has, with names that it knows', () => {
  assert.ok(asked.length > 80 && TABLE.length > 200, `${asked.length} calls, ${TABLE.length} methods`);
  const wrong = asked.flatMap(({ where, verb, path, names }) => {
    const meant = TABLE.filter(method => method.verb === verb && leads(path, method.path));
    const known = new Set(meant.flatMap(method => method.names));
    const unknown = known.has('…') ? [] : names.filter(name => !known.has(name));
    return meant.length && !unknown.length ? [] : [`${where}: ${verb} ${path} ${unknown.join()}`];
  });
  assert.deepEqual(wrong, []);
});

/** The type of each GET that declares one, by path; `unknown` is another program's JSON. */
const DECLARED = new Map([...readFileSync('src/api/answers.ts', 'utf8').matchAll(/^ {2}'GET (\S+)': (.*)/gm)].map(([, path, type]) => [path, type]));

/** The calls that have a type argument, in scripts and in markup. A constant that holds a path is written out. */
function typedCalls(sources: [string, string][]) {
  const constantsIn = (text: string) => [...text.matchAll(/const (\w+) = (?:\$derived\()?(['`][/$].*?['`])\)?;/g)].map(([, name, value]): [string, string] => [name, value]);
  const shared = sources.flatMap(([, text]) => constantsIn(text)).filter(([name]) => /^[A-Z_]+$/.test(name));
  const firstCall = (node: ts.Node): ts.CallExpression | undefined => (ts.isCallExpression(node) && ts.isIdentifier(node.expression) ? node : node.forEachChild(firstCall));
  return sources.flatMap(([where, text]) => {
    const constants = new Map([...shared, ...constantsIn(text)]);
    return [...text.matchAll(/(?<!function )\b(live|liveEach|call|request)</g)].map(({ 1: callee, index }) => {
      const { typeArguments, arguments: [first, second] } = firstCall(parsed(text.slice(index)))!;
      const path = callee.startsWith('live') ? first.getText() : first.getText() === "'GET'" ? second.getText() : '';
      const whole = path.replace(/\$\{(\w+)\}|(?<=^| )\w+(?=$| :)/g, (found, inside?: string) => (inside ? constants.get(inside)?.slice(1, -1) : constants.get(found)) ?? found);
      return { where, type: typeArguments![0], reads: pathsIn(parsed(whole)).map(each => each.split('?')[0]) };
    });
  });
}

/** The GET methods that a path may lead to. As in the API, a fixed part wins over a variable. */
function readsAt(path: string): string[] {
  const distance = (method: string) => path.split('/').reverse().filter((part, index) => (part === '*') !== method.split('/').at(-1 - index)?.startsWith('{')).length;
  const fitting = TABLE.filter(method => method.verb === 'GET' && leads(path, method.path)).map(method => method.path);
  return fitting.filter(method => distance(method) === Math.min(...fitting.map(distance)));
}

test('every GET of the console has a declared answer type', () => {
  const paths = new Set([...asked.filter(({ verb }) => verb === 'GET').map(({ path }) => path), ...typedCalls(SOURCES).flatMap(({ reads }) => reads)]);
  assert.ok(paths.size > 60, `${paths.size} paths`);
  // A path with an open part fits unrelated methods too. One must be declared, and for both types of guest.
  const twin = (method: string) => method.replace(/\b(?:qemu|lxc)\b/, type => (type === 'lxc' ? 'qemu' : 'lxc'));
  const undeclared = [...paths].filter(path => path !== '/').flatMap(path => {
    const methods = readsAt(path);
    return methods.some(method => DECLARED.has(method)) ? methods.filter(method => !DECLARED.has(method) && methods.includes(twin(method)) && DECLARED.has(twin(method))) : [path];
  });
  assert.deepEqual(undeclared, []);
});

const isForeign = (methods: string[]) => methods.some(method => DECLARED.get(method)?.includes('unknown'));

const handwritten = (sources: [string, string][]) =>
  typedCalls(sources)
    .filter(({ where, type, reads }) => !isGenerated(new Map(sources), where, type) && !isForeign(reads.flatMap(readsAt)))
    .map(({ where, type }) => `${where}: ${type.getText()}`);

test('no call has a handwritten answer type', () => assert.deepEqual(handwritten(SOURCES), []));

test('a handwritten type is found behind an import or an alias', () => {
  const types = "import type { AclRow } from './api/answers'; export type Good = Pick<AclRow, 'path'>; interface Own { a: 1 } export type Bad = Own[];";
  const page = "<script>import type { Good, Bad } from './types'; live<Good[]>(f); live<Bad>(f);</script>{call<{ a: 1 }>('POST', p)}";
  assert.deepEqual(handwritten([['types.ts', types], ['A.svelte', page]]), ['A.svelte: Bad', 'A.svelte: { a: 1 }']);
});
