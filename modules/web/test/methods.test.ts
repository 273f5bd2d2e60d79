// What the console asks of the API is what the API's table of methods has, parameter by parameter.
import assert from 'node:assert/strict';
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import ts from 'typescript';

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
