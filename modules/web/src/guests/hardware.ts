// A readable description of a guest's configuration.
import { size } from '../ui/units';
import { n, t } from '../ui/words';
import { partsOf } from './property';

export type Config = Record<string, string | number>;

export type Kind = 'processors' | 'memory' | 'disk' | 'cd' | 'card' | 'value';

export interface Part {
  /** The option, or the first of several that are shown together. */
  key: string;
  kind: Kind;
  label: string;
  text: string;
}

const MIB = 1024 ** 2;
const DRIVE = /^(?:ide|sata|scsi|virtio)\d+$/;

/** These are shown elsewhere on the guest's page. */
const ELSEWHERE = new Set(['name', 'description', 'tags', 'digest', 'lock', 'parent', 'snaptime', 'meta', 'vmgenid', 'smbios1']);
const PROCESSORS = ['sockets', 'cores', 'cpu'];
const MEMORY = ['memory', 'balloon'];

/** "vmstore:100/vm-100-disk-0.qcow2" is stored on vmstore. */
export const storageOf = (volume: string) => (volume.includes(':') ? volume.slice(0, volume.indexOf(':')) : '');

const UNITS: Record<string, number> = { '': 1, K: 1024, M: MIB, G: 1024 ** 3, T: 1024 ** 4 };

/** "32G" in bytes. */
export function bytesOf(text: string): number {
  const [, figure = '0', unit = ''] = /^([\d.]+)([KMGT]?)/.exec(text) ?? [];
  return Number(figure) * UNITS[unit];
}

export const isCd = (value: string) => partsOf(value, 'file').get('media') === 'cdrom';

function drive(key: string, value: string): Part {
  const parts = partsOf(value, 'file');
  const volume = parts.get('file') ?? '';
  if (isCd(value)) {
    return { key, kind: 'cd', label: t('CD drive {key}', { key }), text: volume === 'none' ? t('empty') : volume };
  }
  const bytes = parts.get('size');
  const storage = storageOf(volume);
  const where = storage ? t('on {storage}', { storage }) : volume;
  return { key, kind: 'disk', label: t('Disk {key}', { key }), text: bytes ? `${size(bytesOf(bytes))} ${where}` : where };
}

/** "1", or "enabled=1,fstrim_cloned_disks=1" */
export const hasAgent = (config: Config) => partsOf(String(config.agent ?? '0'), 'enabled').get('enabled') === '1';

/** A network device's model is the key whose value is its MAC address. */
export function cardOf(value: string) {
  const parts = partsOf(value, 'model');
  const [model] = [...parts].find(([name, text]) => name === 'model' || /^([0-9a-f]{2}:){5}[0-9a-f]{2}$/i.test(text)) ?? ['virtio'];
  return { parts, model: model === 'model' ? (parts.get('model') ?? 'virtio') : model };
}

function card(key: string, value: string): Part {
  const { parts, model } = cardOf(value);
  const vlan = parts.get('tag');
  const text = [parts.get('bridge') ?? t('no bridge'), vlan && t('VLAN {n}', { n: vlan }), model !== 'virtio' && model, parts.get('link_down') === '1' && t('disconnected')].filter(Boolean).join(', ');
  return { key, kind: 'card', label: t('Network device {key}', { key }), text };
}

const NAMES: Record<string, () => string> = {
  agent: () => t('Guest agent'),
  bios: () => t('Firmware'),
  boot: () => t('Boot order'),
  machine: () => t('Machine'),
  onboot: () => t('Start at boot'),
  ostype: () => t('Operating system'),
  protection: () => t('Protection'),
  scsihw: () => t('SCSI controller'),
  startup: () => t('Start order'),
  vga: () => t('Display'),
};

/** Full names of abbreviated values. */
const VALUES: Record<string, string> = { l26: 'Linux', l24: 'Linux 2.4', win11: 'Windows 11', win10: 'Windows 10', win8: 'Windows 8', win7: 'Windows 7', ovmf: 'UEFI', seabios: 'BIOS' };

/** Options that are on or off. */
export const SWITCHES = new Set(['acpi', 'autostart', 'ciupgrade', 'freeze', 'kvm', 'localtime', 'numa', 'onboot', 'protection', 'reboot', 'tablet', 'template']);

function valueOf(key: string, text: string): string {
  if (key === 'agent') {
    return hasAgent({ agent: text }) ? t('yes') : t('no');
  }
  if (key === 'boot') {
    return text.replace(/^order=/, '').replaceAll(';', ', ');
  }
  return SWITCHES.has(key) ? (text === '1' ? t('yes') : t('no')) : (VALUES[text] ?? text);
}

export const labelOf = (key: string) => NAMES[key]?.() ?? key;

/** CPUs, memory, drives and network devices first; the rest by name. */
export function partsIn(config: Config): Part[] {
  const texts = Object.fromEntries(Object.entries(config).map(([key, value]) => [key, String(value)]));
  const sockets = Number(config.sockets ?? 1);
  const cores = Number(config.cores ?? 1);
  const own: Part[] = [
    {
      key: 'cores',
      kind: 'processors',
      label: t('Processors'),
      text: [n(cores * sockets, '{n} core', '{n} cores'), sockets > 1 && n(sockets, 'in {n} socket', 'in {n} sockets'), texts.cpu].filter(Boolean).join(', '),
    },
    { key: 'memory', kind: 'memory', label: t('Memory'), text: size(Number(partsOf(texts.memory ?? '512', 'current').get('current')) * MIB) },
  ];
  const rest = Object.keys(texts).filter(key => !ELSEWHERE.has(key) && !PROCESSORS.includes(key) && !MEMORY.includes(key));
  const by = (test: RegExp) => rest.filter(key => test.test(key)).sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  return [
    ...own,
    ...by(DRIVE).map(key => drive(key, texts[key])),
    ...by(/^net\d+$/).map(key => card(key, texts[key])),
    ...rest
      .filter(key => !DRIVE.test(key) && !/^net\d+$/.test(key))
      .sort()
      .map((key): Part => ({ key, kind: 'value', label: labelOf(key), text: valueOf(key, texts[key]) })),
  ];
}

/** The first of `scsi0`, `scsi1`, … that a configuration does not have. */
export function free(config: Config, family: string): string {
  let number = 0;
  while (`${family}${number}` in config) {
    number++;
  }
  return `${family}${number}`;
}
