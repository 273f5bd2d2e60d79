// The Access page: what each dialog sends, and what the page then says.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { accessOf } from '../mock/access';
import { scenario } from './steps';
import { closeBrowser } from './visitor';

after(closeBrowser);

scenario('users and groups are added, edited, disabled and removed', '#/access', async ({ main, dialog, go, click, choose, fill, press, submit, sent }) => {
  await click('Add a user');
  await fill({ 'User name': 'anna', Password: 'short', 'Confirm password': 'other' });
  await press('Add');
  await dialog.getByText('The passwords do not match.').waitFor();
  await fill({ 'Confirm password': 'short' });
  await press('Add');
  await dialog.getByText('must have 8 characters or more').waitFor();
  sent();
  await fill({ 'User name': 'anna@pve', Password: 'long enough', 'Confirm password': 'long enough', Email: 'anna@example.org', Expires: '2020-01-31', admins: true, 'Role on / (all paths)': 'PVEAuditor' });
  await submit(
    'Add',
    ['POST /access/users', { userid: 'anna@pve', password: 'long enough', email: 'anna@example.org', expire: '1580515199', enable: '1', groups: 'admins' }],
    ['PUT /access/acl', { path: '/', roles: 'PVEAuditor', users: 'anna@pve' }],
  );
  await main.getByRole('row', { name: /anna@pve account expired 31 Jan 2020 admins no/ }).waitFor();

  await choose('Actions: anna@pve', 'Edit…');
  await fill({ Email: '', Expires: '', 'First name': 'Anna' });
  await submit('Save', ['PUT /access/users/anna@pve', { email: '', expire: '0', firstname: 'Anna' }]);
  await choose('Actions: anna@pve', 'Change password…');
  await fill({ 'Your current password': 'secret', 'New password': 'another one', 'Confirm password': 'another one' });
  await submit('Save', ['PUT /access/password', { userid: 'anna@pve', password: 'another one', 'confirmation-password': 'secret' }]);
  await choose('Actions: anna@pve', 'Disable account…');
  await submit('Disable', ['PUT /access/users/anna@pve', { enable: '0' }]);
  await choose('Actions: anna@pve', 'Remove…');
  await dialog.getByRole('heading', { name: 'Remove the user anna@pve' }).waitFor();
  assert.deepEqual(sent(), []);
  await submit('Remove', ['DELETE /access/users/anna@pve']);

  await go('#/access/groups');
  await click('Add a group');
  await fill({ Name: 'guests', Comment: 'visitors' });
  await submit('Add', ['POST /access/groups', { groupid: 'guests', comment: 'visitors' }]);
  await choose('Actions: guests', 'Edit…');
  await fill({ Comment: '' });
  await submit('Save', ['PUT /access/groups/guests', { comment: '' }]);
  await choose('Actions: admins', 'Remove…');
  await dialog.getByText('ops@pve').waitFor();
  await submit('Remove', ['DELETE /access/groups/admins']);
}, { timezoneId: 'UTC' });

scenario('secrets of tokens and recovery keys are shown once, and replaced only after a question', '#/access/tokens', async ({ page, cluster, main, dialog, field, go, click, choose, fill, press, submit, sent }) => {
  const token = '/access/users/ops@pve/token/ci';
  await click('Add an API token');
  await fill({ Name: 'ci', Comment: 'builds' });
  await press('Add');
  assert.match(await field('HTTP header').inputValue(), /PVEAPIToken=ops@pve!ci=5d1c/);
  await press('Add a permission');
  await press('Add');
  await field('Path').waitFor({ state: 'detached' });
  await submit('Close', [`POST ${token}`, { privsep: '1', expire: '0', comment: 'builds' }], ['PUT /access/acl', { path: '/', roles: 'PVEAuditor', tokens: 'ops@pve!ci', propagate: '1' }]);
  await choose('Actions: ops@pve!ci', 'Edit…');
  await fill({ Comment: '', 'Privilege separation': false });
  await submit('Save', [`PUT ${token}`, { privsep: '0', delete: 'comment' }]);
  await choose('Actions: ops@pve!ci', 'Regenerate secret…');
  await press('Regenerate');
  await field('Secret').waitFor();
  await submit('Close', [`PUT ${token}`, { regenerate: '1' }]);
  await choose('Actions: ops@pve!ci', 'Remove…');
  await submit('Remove', [`DELETE ${token}`]);

  await go('#/access/two-factor');
  for (const replaces of [false, true]) {
    await click('Add a second factor');
    await fill({ 'New second factor': 'recovery', 'Your current password': 'secret' });
    await press('Add');
    if (replaces) {
      await dialog.getByText('The previous recovery keys stop working').waitFor();
      assert.deepEqual(sent(), []);
      await press('Replace');
    }
    await dialog.getByText('1f09-77aa').waitFor();
    await submit('Close', ['POST /access/tfa/ops@pve', { type: 'recovery', password: 'secret' }]);
  }
  accessOf(cluster).locked = true;
  await go('#/access/users');
  await page.reload();
  await main.getByRole('row', { name: /ops@pve.*two-factor locked.*Recovery keys/ }).waitFor();
  await choose('Actions: ops@pve', 'Unlock two-factor');
  await page.getByText('two-factor locked').waitFor({ state: 'detached' });
  sent();
  await go('#/access/two-factor');
  await click('Actions: ops@pve');
  await page.getByRole('menuitem').click();
  await fill({ 'Your current password': 'secret' });
  await submit('Remove', ['DELETE /access/tfa/ops@pve/recovery', { password: 'secret' }]);
  await click('Add a second factor');
  await fill({ 'New second factor': 'totp', Description: 'phone', 'Verification code': '123 456', 'Your current password': 'secret' });
  await press('Add');
  await main.getByRole('cell', { name: 'phone' }).waitFor();
  assert.equal(sent()[0][1].value, '123456');
  await choose('Actions: ops@pve', 'Edit…');
  await fill({ Enabled: false, 'Your current password': 'secret' });
  await submit('Save', ['PUT /access/tfa/ops@pve/f0', { enable: '0', password: 'secret' }]);
});

scenario('a security key is added, and then opens the door', '#/access', async ({ page, cluster, dialog, choose, fill, press }) => {
  const browser = await page.context().newCDPSession(page);
  await browser.send('WebAuthn.enable');
  await browser.send('WebAuthn.addVirtualAuthenticator', { options: { protocol: 'ctap2', transport: 'usb', automaticPresenceSimulation: true } });
  cluster.users.push({ userid: 'keyed@pve', enable: 1 });
  await page.reload();
  await choose('Actions: keyed@pve', 'Two-factor authentication…');
  await dialog.getByText('is not set up').waitFor();
  await fill({ Description: 'blue' });
  await press('Add');
  await dialog.waitFor({ state: 'detached' });
  assert.deepEqual(cluster.factors.map(({ type, description }) => [type, description]), [['webauthn', 'blue']]);
  await page.context().clearCookies();
  await page.reload();
  await page.getByLabel('User').fill('keyed@pve');
  await page.getByLabel('Password').fill('secret');
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { name: 'Access' }).waitFor();
});

scenario('roles are defined, and granted on a path or on a guest', '#/access/roles', async ({ page, main, dialog, go, click, choose, fill, submit }) => {
  await main.getByRole('button', { name: 'Actions: PVEVMUser' }).click();
  assert.deepEqual((await page.getByRole('menuitem').allInnerTexts()).map(text => text.trim()), ['Copy…']);
  await page.getByRole('menuitem').click();
  await fill({ Name: 'Desk', 'VM.PowerMgmt': false, 'Sys.Audit': true });
  await submit('Add', ['POST /access/roles', { roleid: 'Desk', privs: 'Sys.Audit,VM.Audit,VM.Console' }]);
  await choose('Actions: Power', 'Edit…');
  await fill({ 'VM.Config.CPU': true });
  await submit('Save', ['PUT /access/roles/Power', { privs: 'VM.Audit,VM.Config.CPU,VM.PowerMgmt' }]);
  await choose('Actions: Power', 'Remove…');
  await submit('Remove', ['DELETE /access/roles/Power']);

  await go('#/access/permissions');
  await click('Add a permission');
  await dialog.locator('datalist option[value="/storage/vmstore"]').waitFor({ state: 'attached' });
  await fill({ Path: '/storage/vmstore', 'Grant to': 'token', 'API token': 'root@pam!monitoring', Role: 'Desk', Propagate: false });
  await submit('Add', ['PUT /access/acl', { path: '/storage/vmstore', roles: 'Desk', tokens: 'root@pam!monitoring', propagate: '0' }]);

  await go('#/guest/100/permissions');
  await main.getByRole('row', { name: /ops@pve User PVEAdmin inherited from \// }).waitFor();
  assert.equal(await main.getByText('root@pam!monitoring').count(), 0);
  await choose('Actions: developers', 'Edit…');
  await fill({ Role: 'Desk' });
  const on = { path: '/vms/100', groups: 'developers' };
  await submit('Save', ['PUT /access/acl', { ...on, roles: 'Desk', propagate: '1' }], ['PUT /access/acl', { ...on, roles: 'PVEVMUser', delete: '1' }]);
  await main.getByText('PVEVMUser').waitFor({ state: 'detached' });
  await choose('Actions: developers', 'Remove…');
  await submit('Remove', ['PUT /access/acl', { ...on, roles: 'Desk', delete: '1' }]);
});

scenario('realms keep what their form does not show, and a sync has a preview', '#/access/realms', async ({ dialog, field, click, choose, fill, press, submit, sent }) => {
  await choose('Actions: corp', 'Edit…');
  assert.equal(await field('Mode').inputValue(), 'ldaps');
  await dialog.getByText('Sync options').click();
  await fill({ 'Bind user': '', 'Last name attribute': 'sn' });
  await submit('Save', ['PUT /access/domains/corp', { sync_attributes: 'email=mail,keys=otp,lastname=sn', delete: 'bind_dn,password', digest: 'x', 'check-connection': '1' }]);

  await choose('Actions: corp', 'Sync…');
  await press('Preview');
  await dialog.getByText('TASK OK').waitFor();
  const options = { scope: 'users', 'enable-new': '1', 'remove-vanished': 'acl' };
  assert.deepEqual(sent(), [['POST /access/domains/corp/sync', { ...options, 'dry-run': '1' }]]);
  await fill({ 'Sync scope': 'both' });
  await dialog.getByText('TASK OK').waitFor({ state: 'detached' });
  await submit('Sync', ['POST /access/domains/corp/sync', { ...options, scope: 'both' }]);

  await click('Add a realm');
  await fill({ Name: 'sso', Type: 'openid', 'Issuer URL': 'https://login.example.org', 'Client ID': 'quorate', 'Client secret': 'hush', 'Create users automatically': true });
  await submit('Add', ['POST /access/domains', { realm: 'sso', type: 'openid', 'issuer-url': 'https://login.example.org', 'client-id': 'quorate', 'client-key': 'hush', autocreate: '1', 'query-userinfo': '1', 'groups-autocreate': '0', 'groups-overwrite': '0' }]);
  await choose('Actions: sso', 'Remove…');
  await submit('Remove', ['DELETE /access/domains/sso']);

  await choose('Actions: pve', 'Edit…');
  await fill({ 'Require two-factor authentication': true });
  await press('Save');
  await dialog.getByText('would be locked out').waitFor();
  await submit('Cancel');

  await click('Add a sync job');
  await fill({ Name: 'often', Schedule: 'hourly' });
  await submit('Add', ['POST /cluster/jobs/realm-sync/often', { realm: 'corp', schedule: 'hourly', enabled: '1', scope: 'both', 'enable-new': '1', 'remove-vanished': 'none' }]);
  await choose('Actions: corp-nightly', 'Edit…');
  await fill({ Enabled: false });
  await submit('Save', ['PUT /cluster/jobs/realm-sync/corp-nightly', { enabled: '0' }]);
  await choose('Actions: often', 'Remove…');
  await submit('Remove', ['DELETE /cluster/jobs/realm-sync/often']);
});

scenario('pools get members, which move and leave', '#/access/pools', async ({ cluster, main, dialog, go, click, choose, fill, press, submit, sent }) => {
  cluster.guest('101').pool = 'old';
  await click('Add a pool');
  await fill({ Name: 'old/shop', Comment: 'sales' });
  await submit('Add', ['POST /pools', { poolid: 'old/shop', comment: 'sales' }]);
  await main.getByRole('link', { name: 'old/shop' }).click();
  await click('Add members');
  await fill({ 'web-01 (100)': true, 'web-02 (101), in the pool old': true, vmstore: true });
  await dialog.getByText('1 guest leaves its current pool').waitFor();
  await submit('Add', ['PUT /pools', { poolid: 'old/shop', vms: '100,101', storage: 'vmstore', 'allow-move': '1' }]);
  await choose('Actions: web-01 (100)', 'Move to another pool…');
  await submit('Move', ['PUT /pools', { poolid: 'old', vms: '100', 'allow-move': '1' }]);
  await choose('Actions: vmstore', 'Remove from the pool…');
  await submit('Remove', ['PUT /pools', { poolid: 'old/shop', storage: 'vmstore', delete: '1' }]);
  await go('#/access/pools');
  await choose('Actions: old', 'Remove…');
  await press('Remove');
  await dialog.getByText('is not empty').waitFor();
  assert.deepEqual(sent(), [['DELETE /pools', { poolid: 'old' }]]);
});

scenario('a user who manages nothing has no Access tab, but their own tokens and factors', '#/guests', async ({ page, main, go }) => {
  await page.route('**/access/permissions', route => route.fulfill({ json: { data: { '/vms/100': { 'VM.Audit': 1 } } } }));
  await page.reload();
  await main.getByRole('heading', { level: 1 }).waitFor();
  assert.equal(await page.locator('.navigation a[href="#/access"]').count(), 0);
  await go('#/access/tokens');
  await main.getByRole('heading', { name: 'API tokens' }).waitFor();
  assert.deepEqual(await main.getByRole('navigation').getByRole('link').allInnerTexts(), ['API tokens', 'Two-factor']);
}, { user: 'reader@pve' });
