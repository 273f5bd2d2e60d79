// How a node's ACME domains are stored in its options.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { accountChange, DOMAIN_OPTIONS, domainChange, domainRemoval, domainsIn } from '../src/acme/domains';

test('a change keeps the account and the other domains', () => {
  const config = { acme: 'account=lyon,domains=a.test;b.test', acmedomain0: 'domain=c.test,plugin=bind' };
  const [a, , c] = domainsIn(config);
  assert.deepEqual(domainChange(config, { domain: 'a.test', plugin: 'bind' }, a), { acme: 'account=lyon,domains=b.test', acmedomain1: 'a.test,plugin=bind' });
  assert.deepEqual(domainChange(config, { domain: 'c.test', plugin: '' }, c), { acmedomain0: 'c.test' });
  assert.deepEqual(domainRemoval(config, c), { delete: 'acmedomain0' });
  assert.deepEqual(accountChange(config, 'paris'), { acme: 'account=paris,domains=a.test;b.test' });
  assert.throws(() => domainChange(config, { domain: 'd.test,plugin=bind', plugin: '' }), /comma/);
});

test('a seventh domain can only use the HTTP challenge', () => {
  const full = Object.fromEntries(DOMAIN_OPTIONS.map(option => [option, `${option}.test`]));
  assert.deepEqual(domainChange(full, { domain: 'g.test', plugin: '' }), { acme: 'domains=g.test' });
  assert.throws(() => domainChange(full, { domain: 'g.test', plugin: 'bind' }), { status: 0 });
});
