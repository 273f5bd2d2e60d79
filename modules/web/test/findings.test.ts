// The health report in French.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { say, translated, translateMessages, type Coded } from '../src/ui/messages';
import messages from '../src/ui/messages-fr/index';
import { speak } from '../src/ui/words';
import { report } from './mock/health';

speak('fr', {});
translateMessages(messages);

const message = (code: string, args: Coded['args'] = {}, text = ''): Coded => ({ code, args, text });
const french = (code: string, args: Coded['args']) => translated(message(code, args)).replaceAll('\u00a0', ' ');

test('plurals, numbers and units are French', () => {
  assert.equal(french('health.quorum.ok', { members: 2, nodes: 3, margin: 0 }), 'quorum atteint avec 2 nœuds sur 3 ; tolère 0 panne de nœud');
  assert.equal(french('health.fence-devices.ok', { count: 2 }), '2 connexions ont réussi la dernière vérification');
  assert.equal(french('finding.space.system.root', { node: 'a', percent: 91, size: message('joined', { separator: ' ', parts: [message('decimal', { value: '3.8' }), message('byte-size.gib')] }) }), 'le disque racine du nœud a est rempli à 91 % (espace libre : 3,8 Gio)');
  assert.equal(french('finding.versions.restart', { node: 'a', running: '1.0', installed: '1.1' }), 'le nœud a exécute la version 1.0, mais la version 1.1 est installée');
});

test('a clause becomes a sentence', () => {
  assert.equal(french('sentence', { clause: message('health.links.unused') }), 'Il n’y a pas d’autre nœud.');
});

test('each summary of the mock is translated, with all its arguments', () => {
  assert.deepEqual(report([]).checks.filter(check => say(check, 'summary') === check.summary || say(check, 'summary').includes('{')), []);
});
