// A VM's hardware, options and cloud-init, and the creation of VMs.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import type { Page } from 'playwright-core';
import { Cluster, GIB } from '../mock/cluster';
import { closeBrowser, visit } from './visitor';

after(closeBrowser);

/** What a user does on these pages. */
function userOf(page: Page, cluster: Cluster) {
  const dialog = page.getByRole('dialog');
  const field = (label: string) => dialog.getByLabel(label, { exact: true });
  const press = (name: string) => dialog.getByRole('button', { name, exact: true }).click();
  const writes = () => cluster.requests.filter(({ call }) => !call.startsWith('GET') && !call.endsWith('/ticket'));
  return {
    page,
    cluster,
    dialog,
    field,
    press,
    writes,
    row: (label: string) => page.locator('main dl > div').filter({ has: page.getByText(label, { exact: true }) }),
    edit: (label: string) => page.getByRole('button', { name: `Edit: ${label}`, exact: true }).click(),
    async choose(menu: string, item: string) {
      await page.getByRole('button', { name: menu, exact: true }).click();
      await page.getByRole('menuitem', { name: item, exact: true }).click();
    },
    /** @returns the parameters of the last request, without the digest */
    async submit(name = 'Save') {
      await press(name);
      await dialog.waitFor({ state: 'detached' });
      return Object.fromEntries(Object.entries(writes().at(-1)?.parameters ?? {}).filter(([key]) => key !== 'digest'));
    },
  };
}

function story(name: string, hash: string, tell: (user: ReturnType<typeof userOf>) => Promise<void>, options: Parameters<typeof visit>[1] = {}) {
  test(name, async () => {
    const { page, cluster, troubles, end } = await visit(hash, options);
    try {
      await tell(userOf(page, cluster));
      assert.deepEqual(troubles, []);
    } finally {
      await end();
    }
  });
}

function withImages() {
  const cluster = new Cluster();
  cluster.storages[0].content += ',import';
  cluster.volumes.push({ volid: 'vmstore:import/debian-13.qcow2', content: 'import', format: 'qcow2', size: GIB }, { volid: 'local:iso/Win11_24H2.iso', content: 'iso', format: 'iso', size: 5 * GIB });
  return cluster;
}

story('memory has units and a pending value; errors stand at their fields', '#/guest/100/hardware', async ({ dialog, field, press, row, edit, submit, writes }) => {
  await row('Memory').getByText(/Pending\s+8\sGiB/).waitFor();
  await row('Memory').getByText(/^4\sGiB$/).waitFor();
  await row('Memory').getByRole('button', { name: 'Revert' }).click();
  assert.deepEqual(await submit('Revert'), { revert: 'memory' });
  await row('Memory').getByText('Pending').waitFor({ state: 'detached' });

  await edit('Memory');
  await field('Memory').fill('4096 GiB');
  await dialog.getByText(/more than the 192\sGiB of memory that node1 has/).waitFor();
  await field('Memory').fill('4096');
  await field('Minimum memory').fill('1,5 GiB');
  assert.deepEqual(await submit(), { balloon: '1536' });
  assert.equal(writes().at(-1)?.parameters.digest, 'x');

  await edit('Processors');
  await field('Cores').fill('2000');
  await press('Save');
  await dialog.getByText('must be between 1 and 1024').waitFor();
  await field('Cores').fill('8');
  await field('Type').selectOption('x86-64-v3');
  assert.deepEqual(await submit(), { cores: '8', cpu: 'x86-64-v3' });

  await edit('Network device net0');
  await field('VLAN tag').fill('5000');
  await field('Model').selectOption('e1000e');
  await press('Save');
  await dialog.locator('[name="net0.tag"][aria-invalid]').waitFor();
  await field('VLAN tag').fill('');
  await field('Disconnect').check();
  assert.deepEqual(await submit(), { net0: 'e1000e=BC:24:11:2E:C5:01,bridge=vmbr0,link_down=1' });
});

story('the life of a disk: nothing is lost without a dialog', '#/guest/111/hardware', async ({ dialog, field, press, row, edit, choose, submit, writes }) => {
  await choose('Add: Hardware', 'Disk…');
  await field('Storage').selectOption('vmstore');
  await field('Disk size').fill('512 MiB');
  await field('Bus').selectOption('sata0');
  await field('Include in backups').uncheck();
  assert.deepEqual(await submit('Add'), { sata0: 'vmstore:0.5,discard=on,backup=0,format=qcow2' });

  await choose('Add: Hardware', 'Disk…');
  await field('Import from').selectOption('vmstore:import/debian-13.qcow2');
  assert.deepEqual(await submit('Add'), { scsi1: 'vmstore:0,discard=on,format=qcow2,import-from=vmstore:import/debian-13.qcow2' });
  assert.match(writes().at(-1)?.call ?? '', /^POST/);

  await edit('Disk scsi0');
  await field('Cache').selectOption('writeback');
  await field('Discard').uncheck();
  assert.deepEqual(await submit(), { scsi0: 'vmstore:111/vm-111-disk-0.qcow2,size=32G,cache=writeback' });

  await choose('Actions: Disk scsi0', 'Resize…');
  await field('New size').fill('16');
  await press('Resize');
  await dialog.getByText(/Enter more than the current 32\sGiB/).waitFor();
  await field('New size').fill('40');
  assert.deepEqual(await submit('Resize'), { disk: 'scsi0', size: '40G' });

  await choose('Actions: Disk scsi0', 'Move storage…');
  await field('Target storage').selectOption('local');
  await field('Delete source').check();
  await dialog.getByText('and then destroyed').waitFor();
  assert.deepEqual(await submit('Move disk'), { disk: 'scsi0', storage: 'local', format: 'qcow2', delete: '1' });

  await choose('Actions: Disk sata0', 'Reassign owner…');
  await field('Target VM').selectOption('102');
  assert.deepEqual(await submit('Reassign'), { disk: 'sata0', 'target-vmid': '102', 'target-disk': 'unused0' });

  const before = writes().length;
  await choose('Actions: Disk scsi1', 'Detach…');
  await dialog.getByRole('heading', { name: /Disk scsi1 of erp-rehearsal.*\(111\)/ }).waitFor();
  assert.equal(writes().length, before);
  assert.deepEqual(await submit('Detach'), { delete: 'scsi1' });

  await choose('Actions: Unused disk 0', 'Attach…');
  await field('Bus').selectOption('virtio0');
  assert.deepEqual(await submit('Add'), { virtio0: 'vmstore:111/vm-111-disk-1.qcow2' });
  await choose('Actions: Disk virtio0', 'Detach…');
  await submit('Detach');
  await choose('Actions: Unused disk 0', 'Destroy…');
  await dialog.getByText('vmstore:111/vm-111-disk-1.qcow2 and all data on it are destroyed').waitFor();
  assert.deepEqual(await submit('Destroy'), { delete: 'unused0' });
  await row('Unused disk 0').waitFor({ state: 'detached' });
}, { cluster: withImages() });

story('every kind of device can be added', '#/guest/111/hardware', async ({ field, choose, submit }) => {
  const devices: [item: string, choices: Record<string, string>, sent: object][] = [
    ['CD drive…', { 'ISO image': 'local:iso/virtio-win.iso' }, { ide0: 'local:iso/virtio-win.iso,media=cdrom' }],
    ['Network device…', {}, { net1: 'virtio,bridge=vmbr0' }],
    ['EFI disk…', { Storage: 'vmstore' }, { efidisk0: 'vmstore:1,efitype=4m,pre-enrolled-keys=1,format=qcow2' }],
    ['TPM state…', { Storage: 'vmstore' }, { tpmstate0: 'vmstore:1,version=v2.0' }],
    ['PCI device…', { Device: 'gpu' }, { hostpci0: 'mapping=gpu' }],
    ['PCI device…', { Source: 'Raw device', Device: '0000:01:00' }, { hostpci1: 'host=0000:01:00' }],
    ['USB device…', { Source: 'Raw device', Device: '1-4' }, { usb0: 'host=1-4' }],
    ['Serial port…', {}, { serial0: 'socket' }],
    ['Audio device…', {}, { audio0: 'device=ich9-intel-hda,driver=none' }],
    ['VirtIO RNG…', {}, { rng0: 'source=/dev/urandom' }],
    ['Shared directory (virtiofs)…', { Directory: 'media' }, { virtiofs0: 'media' }],
    ['Watchdog…', {}, { watchdog: 'model=i6300esb,action=reset' }],
  ];
  for (const [item, choices, sent] of devices) {
    await choose('Add: Hardware', item);
    for (const [label, value] of Object.entries(choices)) {
      await field(label).selectOption(value);
    }
    assert.deepEqual(await submit('Add'), sent);
  }
  await choose('Actions: TPM state', 'Detach…');
  await submit('Detach');
  await choose('Add: Hardware', 'TPM state…');
  await field('Volume').selectOption({ index: 1 });
  assert.deepEqual(await submit('Add'), { tpmstate0: 'vmstore:111/vm-111-disk-0.qcow2,version=v2.0' });
  await choose('Actions: Watchdog', 'Remove…');
  assert.deepEqual(await submit('Remove'), { delete: 'watchdog' });
}, { user: 'root@pam' });

story('options and cloud-init', '#/guest/111/options', async ({ page, cluster, dialog, field, row, edit, submit }) => {
  cluster.change('111', { hookscript: 'local:snippets/hook.sh' });
  await edit('Boot order');
  await dialog.getByRole('checkbox', { name: /net0/ }).check();
  await dialog.getByRole('button', { name: 'Move up: net0' }).focus();
  await page.keyboard.press('Enter');
  await dialog.getByText('net0 is now at position 2.').waitFor({ state: 'attached' });
  await page.keyboard.press('Enter');
  assert.deepEqual(await submit(), { boot: 'order=net0;scsi0' });
  await row('hookscript').getByText('local:snippets/hook.sh').waitFor();

  await edit('OS type');
  await field('OS type').selectOption('Windows 10, Server 2016/2019');
  assert.deepEqual(await submit(), { ostype: 'win10' });
  await edit('Start at boot');
  await field('Start at boot').uncheck();
  assert.deepEqual(await submit(), { delete: 'onboot' });
  await edit('Hotplug');
  await field('USB').uncheck();
  assert.deepEqual(await submit(), { hotplug: 'disk,network' });

  await page.getByRole('link', { name: 'Cloud-init' }).click();
  await page.getByText('the guest has no cloud-init drive').waitFor();
  await page.getByRole('button', { name: 'Add a cloud-init drive…' }).click();
  await field('Storage').selectOption('vmstore');
  assert.deepEqual(await submit('Add'), { ide0: 'vmstore:cloudinit' });
  await edit('Password');
  await field('Password').fill('a secret ');
  assert.deepEqual(await submit(), { cipassword: 'a secret ' });
  await edit('IP configuration of net0');
  await field('IPv4').selectOption('static');
  await field('IPv4 address (CIDR)').fill('10.0.0.5/24');
  await field('IPv4 gateway').fill('10.0.0.1');
  await field('IPv6').selectOption('auto');
  assert.deepEqual(await submit(), { ipconfig0: 'ip=10.0.0.5/24,ip6=auto,gw=10.0.0.1' });
  await page.getByText(/Not on the drive until .* Password/).waitFor();
  await page.getByRole('button', { name: 'Regenerate image…' }).click();
  await submit('Regenerate');
  assert.ok(cluster.requests.some(({ call }) => call === 'PUT /nodes/node3/qemu/111/cloudinit'));
});

const lone = new Cluster();
lone.nodes.length = 1;

story('Create VM on a single node does not promise a failover', '#/guests', async ({ page, dialog, field }) => {
  await page.getByRole('button', { name: 'Create VM' }).first().click();
  await dialog.getByRole('button', { name: /on vmstore/ }).waitFor();
  assert.equal(await field('High availability').isChecked(), false);
  await field('High availability').check();
  await dialog.getByText('No other node is online').waitFor();
}, { cluster: lone });

story('Create VM for a tenant: in his pool, on his VLAN, without HA', '#/guests', async ({ page, dialog, field, submit, writes }) => {
  const own = { 'VM.Allocate': 1, 'VM.Audit': 1, 'VM.PowerMgmt': 1 };
  const data = { '/pool/shop': own, '/storage/local': { 'Datastore.AllocateSpace': 1 }, '/sdn/zones/localnetwork/vmbr1/30': { 'SDN.Use': 1 } };
  await page.route('**/access/permissions', route => route.fulfill({ json: { data } }));
  await page.reload();
  await page.getByRole('button', { name: 'Create VM' }).first().click();
  await field('Name').fill('shop');
  await dialog.getByRole('button', { name: 'vmbr1, VLAN 30' }).waitFor();
  assert.equal(await field('High availability').count(), 0);
  await submit('Create and start');
  const { pool, net0, scsi0 } = writes()[0].parameters;
  assert.deepEqual([pool, net0, scsi0, writes().length], ['shop', 'virtio,bridge=vmbr1,tag=30', 'local:32,format=qcow2,discard=on', 2]);
});

story('who may only look sees the values and no button', '#/guest/100/hardware', async ({ page, row }) => {
  await row('Memory').getByText('Pending').waitFor();
  assert.equal(await page.locator('main .section button').count(), 0);
}, { user: 'reader@pve' });

story('Create VM: a name suffices, and a wrong one comes with the right one', '#/', async ({ page, cluster, dialog, field, press, submit }) => {
  await page.getByRole('button', { name: 'Create VM' }).click();
  await field('Name').fill('erp_app 2');
  await page.keyboard.press('Enter');
  await press('Use erp-app-2');
  await dialog.getByRole('button', { name: /32\sGiB on vmstore/ }).waitFor();
  await submit('Create and start');
  await page.getByRole('heading', { name: /^erp-app-2/ }).waitFor();
  const made = cluster.guests.find(guest => guest.name === 'erp-app-2');
  assert.deepEqual([made?.status, made?.hastate, made?.node], ['running', 'started', 'node1']);
  assert.match(String(cluster.config(String(made?.vmid)).ide2), /debian-13/);
});

story('Create VM: Windows 11 from a local ISO, with what would defeat HA', '#/tasks', async ({ page, dialog, field, press, submit, writes }) => {
  await page.route('**/nodes/node3/network*', route => route.fulfill({ json: { data: [{ iface: 'vmbr0', type: 'bridge' }] } }));
  await page.getByRole('button', { name: 'Create VM' }).click();
  await field('Name').fill('desk');
  await field('ISO image').selectOption('node2/local:iso/Win11_24H2.iso');
  await dialog.getByText(/Win11_24H2.iso is on local storage, so HA cannot migrate .* a failover ejects it/).waitFor();
  await press('All options…');
  assert.deepEqual([await field('Node').inputValue(), await field('OS type').inputValue()], ['node2', 'win11']);
  await field('TPM 2.0').uncheck();
  await dialog.getByText('Windows 11 requires UEFI, a TPM').waitFor();
  await field('TPM 2.0').check();
  await field('Storage').selectOption('local');
  await field('High availability').check();
  await field('CPU type').selectOption('host');
  await field('Bridge').fill('vmbr1');
  await dialog.getByText('The bridge vmbr1 is missing on node3').waitFor();
  for (const remedy of ['Use vmstore', 'Use x86-64-v2-AES', 'Use vmbr0']) {
    await press(remedy);
  }
  await submit('Create and start');
  assert.deepEqual(writes()[0], {
    call: 'POST /nodes/node2/qemu',
    parameters: {
      ...{ vmid: writes()[0].parameters.vmid, name: 'desk', ostype: 'win11', cores: '2', cpu: 'x86-64-v2-AES', memory: '4096', machine: 'q35', bios: 'ovmf' },
      ...{ efidisk0: 'vmstore:1,format=qcow2,efitype=4m,pre-enrolled-keys=1', tpmstate0: 'vmstore:1,version=v2.0', scsihw: 'virtio-scsi-single', scsi0: 'vmstore:64,format=qcow2,discard=on' },
      ...{ net0: 'virtio,bridge=vmbr0', ide2: 'local:iso/Win11_24H2.iso,media=cdrom', ide0: 'local:iso/virtio-win.iso,media=cdrom', boot: 'order=scsi0;ide2' },
    },
  });
}, { cluster: withImages() });

story('Create VM: a cloud image, and a template whose clone does not start', '#/tasks', async ({ page, dialog, field, press, submit, writes }) => {
  await page.getByRole('button', { name: 'Create VM' }).click();
  await field('Name').fill('cloud');
  await dialog.getByRole('radio', { name: 'From a cloud image' }).check();
  await field('User').fill('debian');
  await field('SSH public key').fill('ssh-ed25519 AAAA me');
  await field('IP address (CIDR)').fill('10.0.0.5/24');
  await submit('Create and start');
  const [created, resized] = writes().map(({ parameters }) => parameters);
  assert.deepEqual(writes().map(({ call }) => call.split('/').at(-1)), ['qemu', 'resize', 'start', 'resources']);
  assert.deepEqual(
    [created.scsi0, created.scsi1, created.ciuser, created.sshkeys, created.ipconfig0, resized.size],
    ['vmstore:0,import-from=vmstore:import/debian-13.qcow2,format=qcow2,discard=on', 'vmstore:cloudinit', 'debian', 'ssh-ed25519%20AAAA%20me', 'ip=10.0.0.5/24', '32768M'],
  );

  await page.route('**/status/start', route => route.fulfill({ status: 500, json: { data: null, message: 'not enough memory' } }));
  await page.getByRole('button', { name: 'Create VM' }).click();
  await field('Name').fill('copy');
  await dialog.getByRole('radio', { name: 'From a template' }).check();
  await field('User').fill('ops');
  await press('Create and start');
  await dialog.getByText(/was created, but these steps were not done: Start, Add to HA\. not enough memory/i).waitFor();
  assert.deepEqual(await submit('Open the VM'), { ciuser: 'ops', ide0: 'vmstore:cloudinit' });
  await page.getByRole('heading', { name: /^copy/ }).waitFor();
}, { cluster: withImages() });
