// The API's messages and refusals, translated by code.
import assert from 'node:assert/strict';
import { beforeEach, test } from 'node:test';
import { responseError } from '../src/api/request';
import { type Coded, say, sayEach, translated, translateMessages } from '../src/ui/messages';
import { speak } from '../src/ui/words';

const message = (code: string, args: Coded['args'] = {}): Coded => ({ code, args, text: 'English' });
const guests = (n: Coded['args'][string]) => message('a.guests', { n });

beforeEach(() => {
  speak('fr', {});
  translateMessages({ 'a.guests': '{n} {n|machine|machines}', 'a.failed': 'échec de {what}' });
});

test('English, and a code without a translation, keep the text', () => {
  assert.equal(translated(message('a.unknown')), 'English');
  translateMessages();
  assert.equal(translated(guests(1)), 'English');
});

test('numbers and plurals follow the language', () => {
  assert.deepEqual([0, 1.5, 2, ['a'], ['a', 'b']].map(guests).map(translated), ['0 machine', '1,5 machine', '2 machines', 'a machine', 'a, b machines']);
  assert.equal(translated(guests({ code: 'decimal', args: { value: '2.50' }, text: '2.50' })), '2,50 machines');
});

test("messages are nested and joined, and a user's text stays text", () => {
  const parts = [guests(2), '$& {what} 1.5'].map(what => message('a.failed', { what }));
  assert.equal(translated(message('joined', { separator: '; ', parts })), 'échec de 2 machines\u00a0; échec de $& {what} 1.5');
});

test('a field is read with or without its coded form', () => {
  const answer = { title: 'English', 'title-coded': guests(1), notes: ['English'], 'notes-coded': [guests(2)], output: 'as is', lines: ['as is'] };
  assert.deepEqual([say(answer, 'title'), say(answer, 'output')], ['1 machine', 'as is']);
  assert.deepEqual([sayEach(answer, 'notes'), sayEach(answer, 'lines')], [['2 machines'], ['as is']]);
});

test('a refusal is translated and keeps its code', () => {
  const error = responseError(500, { message: 'English\n', 'message-coded': guests(2) });
  assert.deepEqual([error.code, error.message], ['a.guests', '2 machines']);
  assert.deepEqual(responseError(400, { errors: { a: 'English', b: 'as is' }, 'errors-coded': { a: guests(1) } }).fields, { a: '1 machine', b: 'as is' });
  const denied = message('permission.missing-privilege', { path: '/vms', privileges: 'A|B' });
  assert.match(responseError(403, { 'message-coded': denied }).message, /privilege A or B on \/vms/);
});

test('a refused format says what to type', () => {
  const told = (code: string, args: Coded['args']) => responseError(400, { 'errors-coded': { id: message(code, args) } }).fields.id;
  const patternError = (pattern: string) => told('parameter.pattern', { pattern, description: 'Size, such as 16k' });
  assert.equal(patternError('[A-Za-z][A-Za-z0-9_-]{1,127}'), 'Use only these characters: “A-Z a-z 0-9 _ -”. Begin with one of “A-Z a-z”. Length: 2–128.');
  assert.equal(patternError('[0-9a-f]{64}'), 'Use only these characters: “0-9 a-f”. Length: 64.');
  assert.equal(patternError('/[^\\p{Cntrl}]{1,1000}\\.deb'), 'Enter an absolute path of the form /….deb');
  assert.equal(patternError('[^\\s\\p{Cntrl}]{1,255}'), 'Enter at most 255 characters, without spaces.');
  assert.match(patternError('[0-9]+[kKmM]?'), /^Size, such as 16k\. /);
  assert.match(told('parameter.format', { format: message('parameter.format.ipv4-network') }), /192\.0\.2\.10\/24/);
  assert.equal(told('parameter.pattern', {}), 'English');
});
