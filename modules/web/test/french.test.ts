// French has every sentence that the console can say, and no other.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import french from '../src/ui/fr.json';
import { duration, percent, sizeOf } from '../src/ui/units';
import { capital, list, n, speak, t } from '../src/ui/words';
import { sentences } from './keys';

const values = (text: string) => (text.match(/\{\w+\}/g) ?? []).sort().join();

test('every sentence is in French, with the same values in it', () => {
  const said = sentences();
  assert.ok(said.size > 500);
  assert.deepEqual([...said].filter(text => !(text in french)), [], 'missing in fr.json');
  assert.deepEqual(Object.keys(french).filter(text => !said.has(text)), [], 'said nowhere');
  assert.deepEqual(Object.entries(french).filter(([english, other]) => values(english) !== values(other)), []);
});

test('figures and numbers as French people write them', () => {
  speak('fr-FR', french);
  try {
    assert.deepEqual([percent(0.18), duration(90000), sizeOf(2 ** 30, 2 ** 32)], ['18\u00a0%', '1\u00a0jour', '1 sur 4\u00a0Gio']);
    assert.deepEqual([sizeOf(3.8 * 2 ** 30, 24 * 2 ** 30), t('{n}%', { n: 0.5 }), list(['a', 'b', 'c'])], ['3,8 sur 24\u00a0Gio', '0,5\u00a0%', 'a, b et c']);
    assert.deepEqual([0, 1, 2].map(count => n(count, '{n} one', '{n} many')), ['0 one', '1 one', '2 many']);
    assert.equal(n(0, 'a single one', '{n} many'), '0 many');
    assert.equal(n(2, '{n} guest stays down.', '{n} guests stay down.'), '2 machines restent arrêtées.');
    assert.equal(t('Could not start {guest}', { guest: '{x} (100)' }), 'Impossible de démarrer {x} (100)');
  } finally {
    speak('en-GB', {});
  }
});

test('a name at the start of a sentence keeps its case', () => {
  assert.deepEqual(['vm:999 does not exist', 'node1 is offline', 'quorate-ha does not respond', 'storage 2 is full'].map(capital), ['vm:999 does not exist', 'node1 is offline', 'quorate-ha does not respond', 'Storage 2 is full']);
});
