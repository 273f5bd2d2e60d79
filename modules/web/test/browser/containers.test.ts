// Creating and configuring containers: what each dialog sends, and what the page then says.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { TEMPLATE, withContainers } from '../mock/containers';
import { scenario } from './steps';
import { closeBrowser } from './visitor';

after(closeBrowser);

const PROXY = '/nodes/node1/lxc/150';
const WIKI = '/nodes/node2/lxc/151';

const put = (path: string, values: Record<string, string>): [string, Record<string, string>] => [`PUT ${path}/config`, { ...values, digest: 'x' }];

scenario('Create CT downloads a template, checks its fields and warns of what would defeat HA', '#/guests', async ({ page, dialog, fill, press, submit, sent }) => {
  await page.getByRole('button', { name: 'Create CT' }).click();
  await fill({ Hostname: 'cache', Template: `local:vztmpl/${TEMPLATE}`, 'Root password': 'hunter2', Storage: 'local', 'High availability': true });
  await dialog.getByText('The disk is on local storage local.').waitFor();
  await press('Use vmstore');
  await dialog.getByText('The disk is on local storage').waitFor({ state: 'detached' });

  await press('Download a template…');
  await press('Download');
  await page.getByRole('dialog', { name: 'Get a container template' }).waitFor({ state: 'detached' });
  const alpine = 'alpine-3.22-default_20250617_amd64.tar.xz';
  assert.deepEqual(sent(), [['POST /nodes/node1/aplinfo', { storage: 'local', template: alpine }]]);

  await fill({ IPv4: 'static', Memory: '1 GiB', 'Root disk': '512 MiB' });
  await press('Create and start');
  await dialog.getByText('Enter an address with its prefix length.').waitFor();
  await fill({ 'IPv4 address': '10.0.0.9/24', 'IPv4 gateway': '10.0.0.1,tag=5' });
  await press('Create and start');
  await dialog.locator('.field', { hasText: 'IPv4 gateway' }).getByText('A comma or an equals sign is not allowed here.').waitFor();
  await fill({ 'IPv4 gateway': '10.0.0.1' });
  await press('Create and start');
  await dialog.getByText('The passwords do not match.').waitFor();
  await fill({ 'Confirm password': 'hunter2' });
  await submit('Create and start', [
    'POST /nodes/node1/lxc',
    {
      ...{ vmid: '152', hostname: 'cache', ostemplate: `local:vztmpl/${alpine}`, password: 'hunter2', unprivileged: '1', features: 'nesting=1' },
      ...{ rootfs: 'vmstore:0.5', cores: '1', memory: '1024', swap: '512', net0: 'name=eth0,bridge=vmbr0,ip=10.0.0.9/24,gw=10.0.0.1', 'ha-managed': '1', start: '1' },
    },
  ]);
  await page.getByRole('heading', { name: /^cache/ }).waitFor();
}, { cluster: withContainers() });

scenario('root builds a first template and adds a mirror without leaving Create CT', '#/guests', async ({ page, field, press, sent }) => {
  await page.route('**/aplinfo', route => route.fulfill({ json: { data: [] } }));
  await page.getByRole('button', { name: 'Create CT' }).click();
  await press('Download a template…');
  await page.getByText('No template mirror is configured.').waitFor();
  await field('Target storage').selectOption('local');
  await press('Build');
  await page.getByRole('dialog', { name: 'Get a container template' }).waitFor({ state: 'detached' });
  assert.deepEqual(sent(), [['POST /nodes/node1/aplinfo/build', { storage: 'local' }]]);
  assert.equal(await field('Template').inputValue(), 'local:vztmpl/debian-13.tar.zst');
  await press('Download a template…');
  await press('Add a mirror…');
  const mirror = page.getByRole('dialog', { name: 'Add a template mirror' });
  await mirror.getByLabel('Name').fill('site');
  await mirror.getByLabel('URL').fill('https://mirror.example.com/');
  await mirror.getByRole('button', { name: 'Add', exact: true }).click();
  await mirror.getByText('This field is required.').waitFor();
  await mirror.getByLabel('Public OpenPGP key').fill('KEY');
  const updated = page.waitForResponse(/aplinfo\/update/);
  await mirror.getByLabel('URL').press('Enter');
  await updated;
  await mirror.waitFor({ state: 'detached' });
  assert.deepEqual(sent(), [['POST /cluster/template-mirrors', { id: 'site', url: 'https://mirror.example.com/', 'verify-signature': '1', keyring: 'KEY' }], ['POST /nodes/node1/aplinfo/update', {}]]);
  await page.getByRole('dialog', { name: 'Create CT' }).waitFor();
}, { cluster: withContainers(), user: 'root@pam' });

scenario('a volume is added, resized, moved, detached, attached and destroyed', '#/guest/151/resources', async ({ main, dialog, click, choose, fill, press, submit }) => {
  await click('Edit: Memory');
  await fill({ Memory: '2 GiB' });
  await submit('Save', put(WIKI, { memory: '2048' }));
  await main.getByText('2 GiB, 512 MiB of swap').waitFor();

  await choose('Add: Resources', 'Mount point…');
  await fill({ Storage: 'vmstore', Size: '4', 'Path in the container': 'logs' });
  await press('Add');
  await dialog.getByText('Enter an absolute path.').waitFor();
  await fill({ 'Path in the container': '/var/log' });
  await submit('Add', put(WIKI, { mp1: 'vmstore:4,backup=1,mp=/var/log' }));
  await click('Edit: Mount point mp0');
  await fill({ 'Include in backups': false, noatime: true });
  await submit('Save', put(WIKI, { mp0: 'vmstore:151/vm-151-disk-1.raw,mp=/srv/data,backup=0,acl=1,size=32G,mountoptions=noatime' }));
  await main.getByText('not backed up').waitFor();

  await choose('Actions: Root disk', 'Resize…');
  await fill({ 'New size': '10' });
  await submit('Resize', [`PUT ${WIKI}/resize`, { disk: 'rootfs', size: '10G', digest: 'x' }]);
  await choose('Actions: Root disk', 'Move storage…');
  await fill({ 'Target storage': 'local', 'Delete source': true });
  await submit('Move volume', [`POST ${WIKI}/move_volume`, { volume: 'rootfs', storage: 'local', delete: '1', digest: 'x' }]);

  await choose('Actions: Mount point mp0', 'Detach…');
  await submit('Detach', put(WIKI, { delete: 'mp0' }));
  await choose('Actions: Unused disk 0', 'Attach…');
  await fill({ 'Path in the container': '/old' });
  await submit('Add', put(WIKI, { mp0: 'vmstore:151/vm-151-disk-1.raw,backup=1,mp=/old' }));
  await choose('Actions: Mount point mp0', 'Detach…');
  await submit('Detach', put(WIKI, { delete: 'mp0' }));
  await choose('Actions: Unused disk 0', 'Destroy…');
  await dialog.getByRole('heading', { name: /wiki \(151\)/ }).waitFor();
  await submit('Destroy', put(WIKI, { delete: 'unused0' }));
}, { cluster: withContainers() });

scenario('a running container shows pending values beside its own, and keeps parts without a field', '#/guest/150/dns', async ({ page, main, field, go, click, choose, fill, submit }) => {
  await click('Edit: Hostname');
  await fill({ Hostname: 'gateway' });
  await submit('Save', put(PROXY, { hostname: 'gateway' }));
  await main.getByRole('definition').filter({ hasText: /proxy\s*Pending\s*gateway/ }).waitFor();
  await click('Revert: Hostname');
  await submit('Revert', put(PROXY, { revert: 'hostname' }));

  await go('#/guest/150/network');
  await click('Edit: Network device net0');
  await fill({ IPv4: 'static', 'IPv4 address': '10.0.0.7/24', IPv6: 'auto' });
  await submit('Save', put(PROXY, { net0: 'name=eth0,bridge=vmbr0,firewall=1,hwaddr=BC:24:11:00:01:50,ip=10.0.0.7/24,type=veth,ip6=auto' }));
  await click('Add a network device');
  await submit('Add', put(PROXY, { net1: 'name=eth1,bridge=vmbr0,ip=dhcp' }));
  await choose('Actions: Network device net1', 'Remove…');
  await submit('Remove', put(PROXY, { delete: 'net1' }));

  await go('#/guest/150/options');
  await click('Edit: Features');
  await fill({ Nesting: false });
  assert.equal(await field('keyctl').count(), 0);
  await submit('Save', put(PROXY, { delete: 'features' }));
  await click('Edit: Environment');
  await fill({ Environment: 'A=1\nB=two words\n' });
  await submit('Save', put(PROXY, { env: 'A=1\0B=two words' }));

  await go('#/guest/150/resources');
  await main.getByRole('button', { name: 'Add: Resources' }).click();
  await page.getByRole('menuitem', { name: 'Mount point…' }).waitFor();
  assert.equal(await page.getByRole('menuitem').count(), 1);
}, { cluster: withContainers() });

scenario('root@pam adds a bind mount, a device and a feature', '#/guest/151/resources', async ({ main, go, click, choose, fill, submit }) => {
  await choose('Add: Resources', 'Bind mount…');
  await fill({ 'Path on the host': '/srv/share', 'Path in the container': '/share', 'Read-only': true });
  await submit('Add', put(WIKI, { mp1: '/srv/share,mp=/share,ro=1' }));
  await main.getByText('/share, /srv/share of the host, read-only, not backed up').waitFor();
  await choose('Add: Resources', 'Device passthrough…');
  await fill({ 'Device path': '/dev/net/tun', 'GID in the container': '104' });
  await submit('Add', put(WIKI, { dev0: '/dev/net/tun,gid=104' }));
  await go('#/guest/151/options');
  await click('Edit: Features');
  await fill({ keyctl: true });
  await submit('Save', put(WIKI, { features: 'nesting=1,keyctl=1' }));
}, { cluster: withContainers(), user: 'root@pam' });

scenario('an auditor can change nothing in a container', '#/guest/150/resources', async ({ page, main, go }) => {
  for (const [tab, text] of [['resources', 'Root disk'], ['network', 'eth0'], ['dns', 'DNS servers'], ['options', 'Console mode']]) {
    await go(`#/guest/150/${tab}`);
    await main.getByText(text).waitFor();
    assert.equal(await main.locator('section').getByRole('button').count(), 0, tab);
  }
  assert.equal(await page.getByRole('button', { name: 'Create CT' }).count(), 0);
}, { cluster: withContainers(), user: 'reader@pve' });

scenario('a guest that the HA manager has not seen yet is not called unmanaged', '#/guests', async ({ page, main, go, cluster }) => {
  cluster.guests.forEach(guest => delete guest.hastate);
  await page.route('**/cluster/ha/resources', route => route.fulfill({ json: { data: [{ sid: 'ct:150', state: 'started' }] } }));
  await go('#/guest/150');
  await main.getByText('added; waiting for the HA manager').waitFor();
  await go('#/guest/151');
  await main.getByText('not managed: the guest does not fail over').waitFor();
}, { cluster: withContainers() });

scenario('Create CT enables container volumes on a storage if none has them, and shows the progress of its task', '#/guests', async ({ page, cluster, field, press, sent }) => {
  cluster.storages.forEach(each => (each.content = 'images,vztmpl'));
  await page.getByRole('button', { name: 'Create CT' }).click();
  await press('Enable CT volumes on local');
  await field('Storage').locator('option').waitFor({ state: 'attached' });
  assert.equal(await field('Storage').inputValue(), 'local');
  assert.deepEqual(sent().map(([call, { content }]) => [call, content]), [['PUT /storage/local', 'images,vztmpl,rootdir']]);

  await page.route('**/tasks/*/status', route => route.fulfill({ json: { data: { status: 'running' } } }));
  await page.route('**/tasks/*/log*', route => route.fulfill({ json: { total: 1, data: [{ n: 1, t: 'extracting the template' }] } }));
  await field('Hostname').fill('first');
  await press('Create and start');
  await page.getByRole('dialog').getByText('extracting the template').waitFor();
}, { cluster: withContainers() });
