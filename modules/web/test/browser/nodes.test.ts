// A node's page: maintenance, power, and the settings of its host.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { Cluster } from '../mock/cluster';
import { hosts, leftOn } from '../mock/nodes';
import { scenario } from './steps';
import { closeBrowser } from './visitor';

after(closeBrowser);

const root = { user: 'root@pam' };
const MAINTENANCE = 'POST /cluster/ha/quorate/node-maintenance/node2';

scenario('maintenance names the guests that will not leave, before and while it is stuck', '#/node/node2', async ({ page, cluster, main, dialog, click, choose, press, submit, sent }) => {
  cluster.config('104').ide2 = 'local:iso/virtio-win.iso,media=cdrom,size=700M';
  await page.route('**/cluster/ha/status/current', route => route.fulfill({ json: { data: [{ type: 'lrm', node: 'node2', status: '', 'guests-left': cluster.resting ? leftOn(cluster, 'node2') : undefined }] } }));
  await click('Enter maintenance mode…');
  await dialog.getByText(/guests? will leave: web-02 \(101\)/).waitFor();
  await dialog.getByText(/erp-app \(104\)\s+ide2: .* is on local storage/).waitFor();
  await dialog.getByText(/gitlab \(110\)\s+is not managed by HA/).waitFor();
  await submit('Enter maintenance mode', [MAINTENANCE, { action: 'enable' }]);

  await main.getByRole('heading', { name: '2 guests do not leave node2 by themselves' }).waitFor();
  await choose('More: node2', 'Reboot…');
  await dialog.getByText('erp-app (104), HA').waitFor();
  await press('Cancel');
  await click('Eject the CD');
  await main.getByRole('heading', { name: '1 guest does not leave node2 by itself' }).waitFor();
  assert.deepEqual(sent(), [['PUT /nodes/node2/qemu/104/config', { ide2: 'none,media=cdrom', digest: 'x' }]]);

  await page.route('**/node-maintenance/node2', route => route.fulfill({ status: 500, json: { data: null, message: 'there is no quorum' } }));
  await click('Exit maintenance mode');
  await page.getByRole('alert').filter({ hasText: 'Could not exit maintenance mode on node2' }).getByText(/there is no quorum/i).waitFor();
});

const degraded = new Cluster();
degraded.nodes.slice(1).forEach(node => (node.status = 'offline'));

scenario('an offline node is not asked, and is powered on in the way that is configured', '#/node/node2', async ({ page, cluster, main, dialog, go, click, press, sent }) => {
  await page.route('**/fencing/node2/on', route => route.fulfill({ json: { data: null } }));
  await main.getByText('The state of its guests is unknown.').waitFor();
  assert.equal(await main.getByRole('button', { name: 'Remove from cluster…' }).count(), 0);
  await go('#/node/node2/disks');
  await main.getByText('This page is available when the node is back.').waitFor();
  await click('Power on…');
  await dialog.getByText('through its fence device.').waitFor();
  await press('Power on');
  await dialog.getByText('The command was sent.').waitFor();
  await press('Close');
  assert.deepEqual(cluster.requests.filter(({ call }) => call.includes(' /nodes/node2/')), []);

  hosts(cluster).wakes = true;
  await go('#/node/node3');
  await main.getByRole('heading', { name: 'node3', exact: true }).waitFor();
  await click('Power on…');
  await dialog.getByText('A Wake-on-LAN packet').waitFor();
  await press('Power on');
  await dialog.getByText('The command was sent.').waitFor();
  assert.deepEqual(sent(), [['POST /nodes/node3/wakeonlan', {}]]);
}, { ...root, cluster: degraded });

scenario('a host’s settings are edited, and what cannot be undone is confirmed', '#/shell/node2', async ({ cluster, main, dialog, go, click, choose, fill, press, submit, sent }) => {
  const at = (call: string) => call.replace(' ', ' /nodes/node2/');
  await main.getByText('mock login:').waitFor();
  assert.deepEqual(sent(), [[at('POST termproxy'), {}]]);

  await go('#/node/node2/network');
  await choose('Actions: vmbr1', 'Edit…');
  await fill({ 'IPv4 address': '10.0.9.2/24' });
  await submit('Save as pending', [at('PUT network/vmbr1'), { type: 'bridge', cidr: '10.0.9.2/24' }]);
  await click('Apply…');
  await submit('Apply', [at('PUT network')]);

  await go('#/node/node2/system');
  await click('Edit: DNS');
  await fill({ 'DNS server 2': '10.0.0.54' });
  await submit('Save', [at('PUT dns'), { search: 'example.org', dns1: '10.0.0.53', dns2: '10.0.0.54' }]);
  await click('Edit: Options');
  await fill({ 'Wake-on-LAN MAC address': 'BC:24:11:00:00:02' });
  await submit('Save', [at('PUT config'), { wakeonlan: 'BC:24:11:00:00:02,bind-interface=eno1', digest: 'n1' }]);

  await go('#/node/node2/certificates');
  await main.getByText('expired').waitFor();
  await choose('Actions: Custom certificate', 'Remove…');
  await submit('Remove', [at('DELETE certificates/custom')]);
  await main.getByText('expired').waitFor({ state: 'detached' });
  await click('Upload a custom certificate');
  await fill({ 'Certificate chain': 'chain' });
  await dialog.getByLabel('Read the key from a file').setInputFiles({ name: 'key.pem', mimeType: 'text/plain', buffer: Buffer.from('key') });
  await dialog.page().waitForFunction(() => document.querySelector<HTMLTextAreaElement>('[name=key]')?.value);
  await submit('Upload', [at('POST certificates/custom'), { certificates: 'chain', key: 'key', force: '0' }]);

  await go('#/node/node2/disks');
  await choose('Actions: /dev/sda', 'Wipe…');
  await press('Wipe');
  await dialog.getByText('Type /dev/sda to confirm.').waitFor();
  await fill({ 'To confirm, type /dev/sda': '/dev/sda' });
  await submit('Wipe', [at('PUT disks/wipedisk'), { disk: '/dev/sda' }]);
  await click('Create on an unused disk');
  await fill({ Type: 'zfs', Name: 'tank', 'RAID level': 'mirror' });
  await dialog.getByLabel('/dev/sda').check();
  await dialog.getByLabel('/dev/sdb').check();
  await submit('Create', [at('POST disks/zfs'), { name: 'tank', devices: '/dev/sda,/dev/sdb', raidlevel: 'mirror', compression: 'on', add_storage: '1' }]);
  await choose('Actions: data', 'Remove…');
  await fill({ 'To confirm, type data': 'data' });
  await submit('Remove', [at('DELETE disks/lvmthin/data'), { 'cleanup-config': '1', 'cleanup-disks': '0', 'volume-group': 'pve' }]);

  await go('#/node/node2/services');
  await choose('Actions: corosync', 'Restart…');
  await dialog.getByText('the node can be fenced').waitFor();
  await submit('Restart', [at('POST services/corosync/restart')]);
  hosts(cluster).systemd = false;
  await go('#/node/node1/services');
  await main.getByText('This node does not run systemd').waitFor();
}, root);

scenario('an auditor is offered no change', '#/node/node2/disks', async ({ main }) => {
  await main.getByText('/dev/sdb').waitFor();
  assert.deepEqual(await main.getByRole('button', { name: /maintenance|More|Create/ }).or(main.getByRole('link', { name: /Shell|System log/ })).allTextContents(), []);
}, { user: 'reader@pve' });

scenario('a node that has joined asks for a password once', '#/', async ({ page, dialog }) => {
  await page.route('**/cluster/status', route => route.fulfill({ json: { data: [{ type: 'node', name: 'node1', online: 1, local: 1 }] } }));
  await page.reload();
  await page.getByRole('button', { name: 'Join a cluster' }).click();
  await dialog.getByLabel('Join information').fill(Buffer.from('{"ipAddress":"10.0.0.1","fingerprint":"AA:BB","quorateToken":"secret"}').toString('base64'));
  await page.route('**/cluster/config/join', route => route.fulfill({ json: { data: 'UPID:node1:000004D2:00000000:6B2CFFCA:clusterjoin::root@pam:' } }));
  // The cluster knows no ticket of the node's.
  await page.route(/tasks\/.*\/status|access\/ticket/, route => route.fulfill({ status: 401, json: { data: null, message: 'permission denied - invalid PVE ticket' } }));
  const reloaded = page.waitForEvent('load');
  await dialog.getByRole('button', { name: 'Join', exact: true }).click();
  await reloaded;
  await page.getByLabel('Password').waitFor();
}, root);

scenario('a cluster is created although the node refuses requests while it remounts /etc/pve', '#/', async ({ page, click, fill, submit }) => {
  await page.route('**/cluster/status', route => route.fulfill({ json: { data: [{ type: 'node', name: 'node1', online: 1, local: 1 }] } }));
  await page.route('**/cluster/config', route => route.fulfill({ json: { data: 'UPID:node1:000004D2:00000000:6B2CFFCA:clustercreate:lyon:root@pam:' } }));
  await page.route(/tasks\/.*\/status/, route => route.fulfill({ json: { data: { status: 'stopped', exitstatus: 'OK' } } }));
  await page.route(/tasks\/.*\/status/, route => route.fulfill({ status: 500, json: { data: null, message: '/etc/pve is not mounted' } }), { times: 2 });
  await click('Create a cluster');
  await page.route('**/access/ticket', async route => {
    const response = await route.fetch();
    await route.fulfill({ response, body: (await response.text()).replace('"lyon"', '"paris"') });
  });
  await fill({ Name: 'paris' });
  await submit('Create');
  await page.getByRole('banner').getByText('paris').waitFor();
}, root);
