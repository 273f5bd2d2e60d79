// ACME accounts and plugins, and a node's certificate.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { scenario } from './steps';
import { closeBrowser } from './visitor';

after(closeBrowser);

scenario('an account needs consent to the terms of its own certificate authority', '#/acme', async ({ cluster, dialog, click, choose, fill, press, submit }) => {
  await click('Register an account');
  await fill({ Email: 'ops@example.org', 'Certificate authority': 'https://acme.example.org/directory' });
  assert.ok(!cluster.requests.some(({ call }) => call.endsWith('/meta')));
  await press('Next');
  const directory = 'https://ca.example.net/acme';
  await fill({ 'I accept the terms of service': true, 'Directory URL': directory });
  await press('Next');
  await dialog.getByRole('link', { name: 'https://ca.example.net/terms' }).waitFor();
  await press('Register');
  await dialog.getByText('Accept the terms of service to register.').waitFor();
  await fill({ 'I accept the terms of service': true, 'EAB key ID': 'k1' });
  await press('Register');
  await dialog.getByText('This field is required.').waitFor();
  await fill({ 'EAB HMAC key': 'c2VjcmV0' });
  await submit('Register', ['POST /cluster/acme/account', { name: 'default', contact: 'ops@example.org', directory, tos_url: 'https://ca.example.net/terms', 'eab-kid': 'k1', 'eab-hmac-key': 'c2VjcmV0' }]);
  await choose('Actions: lyon', 'Deactivate…');
  await submit('Deactivate', ['DELETE /cluster/acme/account/lyon', { force: '0' }]);
}, { user: 'root@pam' });

scenario('editing a plugin keeps the data that the user may not read', '#/acme', async ({ click, choose, field, fill, submit }) => {
  await click('Add a DNS plugin');
  await fill({ Name: 'zone', 'API data': 'A=1\nB=2' });
  await submit('Add', ['POST /cluster/acme/plugins', { id: 'zone', type: 'dns', api: 'nsupdate', data: btoa('A=1\nB=2') }]);
  await choose('Actions: bind', 'Edit…');
  assert.equal(await field('API data').inputValue(), '');
  await fill({ 'Validation delay (s)': '5' });
  await submit('Save', ['PUT /cluster/acme/plugins/bind', { 'validation-delay': '5', digest: 'p1' }]);
});

scenario('a certificate is ordered, renewed and revoked, each with its log', '#/node/node2/certificates', async ({ page, main, click, fill, submit }) => {
  await click('Add a domain');
  await fill({ Domain: 'node2.example.org', Challenge: 'bind', 'Alias domain': 'acme.example.net' });
  await submit('Add', ['PUT /nodes/node2/config', { acmedomain1: 'node2.example.org,plugin=bind,alias=acme.example.net', digest: 'n1' }]);
  for (const [button, action, verb] of [['Order a certificate…', 'Order the certificate', 'POST'], ['Renew…', 'Renew', 'PUT'], ['Revoke…', 'Revoke', 'DELETE']]) {
    await click(button);
    await submit(action, [`${verb} /nodes/node2/certificates/acme/certificate`, verb === 'DELETE' ? {} : { force: '1' }]);
    await main.getByRole('log').getByText('TASK OK').waitFor();
    await page.goBack();
  }
  await main.getByText('No certificate has been ordered.').waitFor();
});
