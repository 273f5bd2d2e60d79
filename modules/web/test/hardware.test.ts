// A VM's settings as they are read, edited and created.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cloudInit, creation, type Wish } from '../src/guests/create/parameters';
import { bytesOf, free, hasCloudInit } from '../src/guests/hardware';
import { bootOrder } from '../src/guests/hardware/boot';
import { usbOptions } from '../src/guests/hardware/hostDevices';
import * as summary from '../src/guests/hardware/summaries';
import { withoutCds } from '../src/guests/property';
import { otherKind } from '../src/guests/settings/common';
import { configsIn, rowsOf } from '../src/guests/settings/kinds';
import { composed, fieldOf, valueAt } from '../src/guests/settings/values';

const plain = (text: string) => text.replaceAll('\u00a0', ' ');
const MAC = 'BC:24:11:2E:C5:01';

test('devices in words', () => {
  assert.equal(plain(summary.memory({ memory: 'current=64', balloon: 32 })), '64 MiB, minimum 32 MiB');
  assert.equal(plain(summary.memory({})), '512 MiB');
  assert.equal(summary.processors({ cores: 4, sockets: 2, cpu: 'cputype=host,hidden=1' }), '8 cores, in 2 sockets, host');
  assert.equal(plain(summary.disk({ scsi2: 'store:100/disk.qcow2,backup=0,mbps_rd=5,size=52M' }, 'scsi2')), '52 MiB on store (disk.qcow2), not backed up, I/O limits');
  assert.equal(summary.disk({ scsi0: '/dev/disk/by-path/pci-0000:00:17.0' }, 'scsi0'), '/dev/disk/by-path/pci-0000:00:17.0');
  assert.equal(summary.card({ net0: `e1000=${MAC},bridge=vmbr0,tag=20` }, 'net0'), `vmbr0, VLAN 20, Intel E1000, ${MAC}`);
  assert.equal(summary.sshKeys({ sshkeys: encodeURIComponent('ssh-ed25519 AAAAC3 me@desk\nssh-rsa AAAAB3\n') }), 'me@desk, ssh-rsa');
  assert.deepEqual([free({ net0: 'x', net1: 'x' }, 'net'), free({ ide0: 'x', ide1: 'x', ide2: 'x', ide3: 'x' }, 'ide'), bytesOf('512M')], ['net2', '', 512 * 1024 ** 2]);
  assert.deepEqual(['s:100/vm-100-cloudinit.qcow2,media=cdrom', 'lvm:vm-100-cloudinit', 's:iso/cloudinit.iso,media=cdrom'].map(ide2 => hasCloudInit({ ide2 })), [true, true, false]);
});

test('an edit changes only what was typed, and keeps the parts that have no field', () => {
  const config = { net0: `e1000=${MAC},bridge=vmbr0,firewall=1,tag=20`, cpu: 'host,flags=+aes;-pcid', scsi0: 's:1/d.raw,aio=native,size=8G', cores: 2, agent: '1' };
  assert.deepEqual(composed(config, { 'net0.model': 'virtio', 'net0.tag': '', 'cpu.cputype': 'max', cores: ' 2' }), { net0: `virtio=${MAC},bridge=vmbr0,firewall=1`, cpu: 'max,flags=+aes;-pcid' });
  assert.deepEqual(composed(config, { 'scsi0.ssd': '1', 'agent.enabled': '', 'startup.up': '30' }), { scsi0: 's:1/d.raw,aio=native,size=8G,ssd=1', agent: '', startup: 'up=30' });
  assert.deepEqual(composed({ net0: `model=e1000,macaddr=${MAC}` }, { 'net0.bridge': 'b' }), { net0: `e1000=${MAC},bridge=b` });
  assert.throws(() => composed(config, { 'net0.rate': '1,5' }), { fields: { 'net0.rate': 'A comma or an equals sign is not allowed here.' } });
  assert.throws(() => composed(config, { 'net0.macaddr': 'tag=5' }), { fields: { 'net0.macaddr': 'A comma or an equals sign is not allowed here.' } });
  assert.throws(() => cloudInit({ user: '', sshKeys: '', ip: 'dhcp,ip6=auto', gateway: '' }), { fields: { ipconfig0: 'A comma or an equals sign is not allowed here.' } });
});

test('SMBIOS texts and SSH keys are encoded for the API only', () => {
  const { smbios1 } = composed({ smbios1: 'uuid=1,product=Old' }, { 'smbios1.manufacturer': 'Société, SA' });
  assert.match(smbios1, /^uuid=1,product=T2xk,manufacturer=[\w+/=]+,base64=1$/);
  assert.equal(valueAt({ smbios1 }, 'smbios1.manufacturer'), 'Société, SA');
  assert.deepEqual(composed({}, { sshkeys: 'ssh-rsa A+B me\n' }), { sshkeys: 'ssh-rsa%20A%2BB%20me' });
  assert.deepEqual(composed({ sshkeys: 'a%20b%0A' }, { sshkeys: 'a b\n' }), {});
});

test('an error is put at a field only if it is certain which', () => {
  const typed = { 'net0.tag': '5000', 'net0.mtu': '9000' };
  assert.deepEqual([fieldOf('net0', "net0: tag '5000' is outside", typed), fieldOf('net0', 'refused', typed), fieldOf('net0', 'refused', { 'net0.mtu': '1' })], ['net0.tag', undefined, 'net0.mtu']);
});

test('a row has its running and its pending value', () => {
  const configs = configsIn([{ key: 'a', value: 1, pending: 2 }, { key: 'b', value: 1, delete: 2 }, { key: 'c', pending: 0 }, { key: 'd', value: 1 }]);
  assert.deepEqual(rowsOf([otherKind(() => true)], configs).map(row => [row.text, row.next, row.pending]), [['1', '2', ['a']], ['1', undefined, ['b']], [undefined, '0', ['c']], ['1', '1', []]]);
});

test('the boot order, also in its old form', () => {
  const config = { scsi0: 's:a', scsi1: 's:b', ide2: 'none,media=cdrom', net0: 'virtio' };
  assert.deepEqual(bootOrder({ ...config, boot: 'order=net0;scsi1' }), ['net0', 'scsi1']);
  assert.deepEqual(bootOrder({ ...config, boot: 'dc', bootdisk: 'scsi1' }), ['ide2', 'scsi1']);
  assert.deepEqual(bootOrder(config), ['scsi0', 'scsi1', 'ide2', 'net0']);
});

test('two USB devices of one model are told apart by their ports', () => {
  assert.deepEqual(usbOptions(['1-1', '1-2'].map(usbpath => ({ vendid: 'a', prodid: 'b', class: 0, usbpath }))).map(option => option.value), ['a:b', '1-1', '1-2']);
});

test('a new VM can take snapshots and boots what was chosen', () => {
  const wish: Wish = { vmid: '102', name: 'a', ostype: 'l26', cores: '2', cpu: 'max', memoryMib: 512, uefi: false, tpm: false, agent: false, onboot: false, storage: { storage: 's', type: 'dir' }, diskGib: 8, bridge: 'vmbr0', vlan: '' };
  const made = creation({ ...wish, iso: 's:iso/a.iso' });
  assert.deepEqual([made.memory, made.scsi0, made.boot, made.ide2, made.serial0], ['512', 's:8,format=qcow2,discard=on', 'order=scsi0;ide2', 's:iso/a.iso,media=cdrom', 'socket']);
  assert.deepEqual([creation(wish).boot, creation({ ...wish, vlan: '5' }).net0], ['order=scsi0;net0', 'virtio,bridge=vmbr0,tag=5']);
  const offline = creation({ ...wish, bridge: '', storage: { storage: 'z', type: 'zfspool' } });
  assert.deepEqual([offline.net0, offline.boot, offline.scsi0], [undefined, 'order=scsi0', 'z:8,discard=on']);
  const windows = creation({ ...wish, ostype: 'win11', iso: 's:iso/w.iso' });
  assert.deepEqual([windows.scsi0, windows.net0, windows.boot], [undefined, 'e1000e,bridge=vmbr0', 'order=sata0;ide2'], 'the installer has no VirtIO drivers');
});

test('ejecting keeps the options of a drive, and never detaches a disk', () => {
  const config = { ide2: 'local:iso/a.iso,media=cdrom,serial=7,size=1G', ide3: 'nas:vm-100-disk-1,size=8G' };
  assert.deepEqual(withoutCds(config, ['ide1', 'ide2', 'ide3']), { ide2: 'none,media=cdrom,serial=7' });
});
