// The logic of the Access page.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dayOf, endOf, hasExpired } from '../src/access/expiry';
import { appliesTo } from '../src/access/permissions';
import { syncOf, syncValues } from '../src/access/realms/realms';
import { formOf, valuesOf } from '../src/access/realms/settings';
import { edits } from '../src/api/edit';

test('an account is valid until the end of its last local day', () => {
  const end = Number(endOf('2027-03-28'));
  assert.deepEqual([dayOf(end), dayOf(end + 1), dayOf(0), endOf('')], ['2027-03-28', '2027-03-29', '', '0']);
  assert.deepEqual([hasExpired(end, end * 1000), hasExpired(end, end * 1000 + 1), hasExpired(0, 1)], [false, true, false]);
});

test('a permission applies to its path, and below it only if it propagates', () => {
  const on = (path: string, propagate: number) => appliesTo({ path, propagate, type: 'user', ugid: 'a@pve', roleid: 'R' }, '/vms/1000');
  assert.deepEqual([on('/', 1), on('/vms', 1), on('/vms/1000', 0), on('/vms', 0), on('/vms/100', 1)], [true, true, true, false, false]);
});

test('a job overrides the sync options of its realm, whose older names still count', () => {
  const realm = { 'sync-defaults-options': 'groups,full=1,enable-new=0' };
  assert.deepEqual(syncValues(syncOf(realm)), { scope: 'groups', 'enable-new': '0', 'remove-vanished': 'entry;properties' });
  assert.deepEqual(syncValues(syncOf(realm, { scope: 'both', 'remove-vanished': 'none' })), { scope: 'both', 'enable-new': '0', 'remove-vanished': 'none' });
});

test('a realm without verify is shown as neither verified nor unverified, and stays so', () => {
  assert.deepEqual([{}, { verify: 0 }, { verify: 1 }].map(stored => formOf(stored).texts.verify), ['', '0', '1']);
  const before = valuesOf('ldap', formOf({}), {});
  const saved = (changed: object) => edits(before, valuesOf('ldap', { ...formOf({}), texts: { ...formOf({}).texts, ...changed } }, {}));
  assert.deepEqual([{ comment: 'a' }, { verify: '1' }, { verify: '0' }].map(saved), [{ comment: 'a' }, { verify: '1' }, { verify: '0' }]);
});

test('a realm is sent only the settings of its type, and keeps its kind of second factor', () => {
  const stored = { tfa: 'type=oath,digits=8', domain: 'example.org' };
  assert.deepEqual(valuesOf('pve', formOf(stored), stored), { comment: '', default: '', tfa: 'type=oath,digits=8' });
  assert.deepEqual(['ad', 'ldap', 'openid'].map(type => valuesOf(type, formOf(stored), stored).domain), ['example.org', undefined, undefined]);
});
