// What a guest's configuration says about its hardware.
import type { Answers } from '../api/answers';
import { isOn } from '../api/edit';
import { t } from '../ui/words';
import { partsOf } from './property';

export type Config = Answers['GET /nodes/{node}/qemu/{vmid}/config'];

export const DRIVE = /^(?:ide|sata|scsi|virtio)\d+$/;

/** "vmstore:100/vm-100-disk-0.qcow2" is stored on vmstore. */
export const storageOf = (volume: string) => (volume.includes(':') && !volume.startsWith('/') ? volume.slice(0, volume.indexOf(':')) : '');

const UNITS: Record<string, number> = { '': 1, K: 1024, M: 1024 ** 2, G: 1024 ** 3, T: 1024 ** 4 };

/** "32G" in bytes. */
export function bytesOf(text: string): number {
  const [, figure = '0', unit = ''] = /^([\d.]+)([KMGT]?)/.exec(text) ?? [];
  return Number(figure) * UNITS[unit];
}

export const isCd = (value: string) => partsOf(value, 'file').get('media') === 'cdrom';

export const isCloudInitDrive = (key: string, value: string) =>
  DRIVE.test(key) && /^[^,]*[:/](?:vm-\d+-)?cloudinit(?:\.(?:qcow2|raw))?(?:,|$)/.test(value);

export const hasCloudInit = (config: Config) => Object.entries(config).some(([key, value]) => isCloudInitDrive(key, String(value)));

/** "1", or "enabled=1,fstrim_cloned_disks=1" */
export const hasAgent = (config: Config) => isOn(partsOf(String(config.agent ?? '0'), 'enabled').get('enabled'));

/** A network device's model is the key whose value is its MAC address. */
export function cardOf(value: string) {
  const parts = partsOf(value, 'model');
  const [keyed] = [...parts].find(([name, text]) => name !== 'macaddr' && /^([0-9a-f]{2}:){5}[0-9a-f]{2}$/i.test(text)) ?? [];
  return { parts, model: parts.get('model') ?? keyed ?? 'virtio' };
}

const NAMES: Record<string, () => string> = {
  acpi: () => t('ACPI support'),
  agent: () => t('Guest agent'),
  audio0: () => t('Audio device'),
  balloon: () => t('Minimum memory'),
  bios: () => 'BIOS',
  boot: () => t('Boot order'),
  cipassword: () => t('Password'),
  ciupgrade: () => t('Upgrade packages'),
  ciuser: () => t('User'),
  efidisk0: () => t('EFI disk'),
  freeze: () => t('Freeze CPU at startup'),
  hotplug: () => t('Hotplug'),
  kvm: () => t('KVM hardware virtualization'),
  localtime: () => t('Use local time for RTC'),
  machine: () => t('Machine'),
  memory: () => t('Memory'),
  name: () => t('Name'),
  nameserver: () => t('DNS servers'),
  onboot: () => t('Start at boot'),
  ostype: () => t('OS type'),
  protection: () => t('Protection'),
  rng0: () => t('VirtIO RNG'),
  scsihw: () => t('SCSI controller'),
  searchdomain: () => t('DNS domain'),
  smbios1: () => t('SMBIOS settings'),
  sshkeys: () => t('SSH public keys'),
  startup: () => t('Start/shutdown order'),
  tablet: () => t('Use tablet for pointer'),
  tpmstate0: () => t('TPM state'),
  vga: () => t('Display'),
  vmstatestorage: () => t('VM state storage'),
  watchdog: () => t('Watchdog'),
};

export const labelOf = (key: string) => NAMES[key]?.() ?? key;

/** How many of each a VM can have. */
const SLOTS: Record<string, number> = { ide: 4, sata: 6, scsi: 31, virtio: 16, net: 32, serial: 4, hostpci: 16, usb: 14, virtiofs: 10 };

/** The first of `scsi0`, `scsi1`, … that a configuration does not have; empty if all are taken. */
export function free(config: Config, family: string): string {
  return Array.from({ length: SLOTS[family] ?? 256 }, (_, number) => `${family}${number}`).find(key => !(key in config)) ?? '';
}
