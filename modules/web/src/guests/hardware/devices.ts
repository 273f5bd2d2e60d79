// The rows of a VM's Hardware tab.
import { t } from '../../ui/words';
import { DRIVE, isCd, isCloudInitDrive, labelOf } from '../hardware';
import { listed } from '../settings/common';
import { removal } from '../settings/editing';
import { named, plain, type Kind, type Subject } from '../settings/kinds';
import { valueAt } from '../settings/values';
import { diskActions, unusedActions } from './diskActions';
import { CHIPSETS, CONTROLLERS, displays, FIRMWARES, watchdogActions, withDefault } from './names';
import * as summary from './summaries';

export const HARDWARE_TYPE = ['VM.Config.HWType'];
const DISKS = ['VM.Config.Disk'];

const family = (name: string) => (key: string) => new RegExp(`^${name}\\d*$`).test(key);
const nameIn = (names: Record<string, string>, value: string) => names[value] ?? value;
const isHostPath = (value: string) => /(?:^|,)(?:file=)?\/dev\//.test(value);
const isHostDevice = (value: string) => /(?:^|,)(?:(?:host=)?(?!spice)[\w:.;-]+|romfile=[^,]*)(?:,|$)/.test(value);

const removable = (subject: Subject) => [
  removal(subject, t('The guest loses this device and its settings: immediately if it can be unplugged, otherwise at the next start.')),
];

/** An option with one of a few values. */
export const choiceKind = (key: string, names: () => Record<string, string>, hint: () => string): Kind => ({
  keys: [key],
  label: labelOf,
  text: config => nameIn(names(), valueAt(config, key)),
  privileges: HARDWARE_TYPE,
  inputs: () => [{ at: key, label: labelOf(key), options: named(names()), hint: hint() }],
});

const memory: Kind = {
  keys: ['memory', 'balloon'],
  label: labelOf,
  text: summary.memory,
  privileges: ['VM.Config.Memory'],
  editor: () => import('./EditMemory.svelte'),
};

const processors: Kind = {
  keys: ['cores', 'sockets', 'cpu', 'vcpus', 'cpulimit', 'cpuunits', 'numa'],
  label: () => t('Processors'),
  text: summary.processors,
  privileges: ['VM.Config.CPU'],
  editor: () => import('./EditProcessors.svelte'),
};

const bios = choiceKind(
  'bios',
  () => withDefault(FIRMWARES, 'seabios'),
  () =>
    t('An installed system usually boots only with the firmware that it was installed with. OVMF needs an EFI disk to keep its settings.'),
);

const controller = choiceKind(
  'scsihw',
  () => withDefault(CONTROLLERS, 'lsi'),
  () => t('The guest needs a driver for the controller to boot from a SCSI disk.'),
);

const machine: Kind = {
  keys: ['machine'],
  label: labelOf,
  text: config =>
    listed(
      nameIn(withDefault(CHIPSETS, 'pc'), valueAt(config, 'machine.type')),
      valueAt(config, 'machine.viommu') && `vIOMMU ${valueAt(config, 'machine.viommu')}`,
    ),
  privileges: HARDWARE_TYPE,
  editor: () => import('./EditMachine.svelte'),
};

const display: Kind = {
  keys: ['vga'],
  label: labelOf,
  text: config =>
    listed(
      nameIn(withDefault(displays(), 'std'), valueAt(config, 'vga.type')),
      valueAt(config, 'vga.memory') && t('{n} MiB of video memory', { n: valueAt(config, 'vga.memory') }),
    ),
  privileges: HARDWARE_TYPE,
  inputs: () => [
    { at: 'vga.type', label: t('Graphics card'), options: named(withDefault(displays(), 'std')) },
    { at: 'vga.memory', label: t('Video memory (MiB)'), type: 'number', placeholder: t('default') },
    {
      at: 'vga.clipboard',
      label: t('Shared clipboard'),
      hint: t('Requires the SPICE agent in the guest.'),
      absent: false,
      words: ['', 'vnc'],
    },
  ],
};

export const cloudInitDrive: Kind = {
  matches: isCloudInitDrive,
  label: key => t('Cloud-init drive {key}', { key }),
  text: summary.volume,
  privileges: ['VM.Config.CDROM', 'VM.Config.Cloudinit'],
  actions: subject => [
    removal(subject, t('The drive is deleted, and the guest no longer receives its cloud-init settings. The settings are kept.')),
  ],
};

export const cd: Kind = {
  matches: (key, value) => DRIVE.test(key) && isCd(value),
  label: key => t('CD drive {key}', { key }),
  text: summary.cd,
  privileges: ['VM.Config.CDROM'],
  rootOnly: isHostPath,
  editor: () => import('./EditCd.svelte'),
  actions: removable,
};

export const disk: Kind = {
  matches: key => DRIVE.test(key),
  label: key => t('Disk {key}', { key }),
  text: summary.disk,
  privileges: DISKS,
  rootOnly: isHostPath,
  editor: () => import('./EditDisk.svelte'),
  actions: diskActions,
};

export const efiDisk: Kind = { matches: family('efidisk'), label: labelOf, text: summary.efiDisk, privileges: DISKS, actions: diskActions };

export const tpm: Kind = {
  matches: family('tpmstate'),
  label: labelOf,
  text: (config, key) => listed(summary.volume(config, key), valueAt(config, `${key}.version`)),
  privileges: DISKS,
  actions: diskActions,
};

const unused: Kind = {
  matches: family('unused'),
  label: key => t('Unused disk {n}', { n: key.replace('unused', '') }),
  text: (config, key) => String(config[key]),
  privileges: DISKS,
  actions: unusedActions,
};

export const card: Kind = {
  matches: family('net'),
  label: key => t('Network device {key}', { key }),
  text: summary.card,
  privileges: ['VM.Config.Network'],
  editor: () => import('./EditCard.svelte'),
  actions: removable,
};

const passedThrough = {
  text: summary.passedThrough,
  privileges: HARDWARE_TYPE,
  rootOnly: isHostDevice,
  editor: () => import('./EditHostDevice.svelte'),
  actions: removable,
};

export const pci: Kind = { matches: family('hostpci'), label: key => t('PCI device {key}', { key }), ...passedThrough };

export const usb: Kind = { matches: family('usb'), label: key => t('USB device {key}', { key }), ...passedThrough };

export const serial: Kind = {
  matches: family('serial'),
  label: key => t('Serial port {key}', { key }),
  text: (config, key) => (config[key] === 'socket' ? t('socket, for the serial console') : String(config[key])),
  privileges: HARDWARE_TYPE,
  rootOnly: isHostPath,
  editor: () => import('./EditSerial.svelte'),
  actions: removable,
};

export const audio: Kind = {
  matches: family('audio'),
  label: labelOf,
  text: config => listed(valueAt(config, 'audio0.device'), valueAt(config, 'audio0.driver') === 'none' ? t('no output') : 'SPICE'),
  privileges: HARDWARE_TYPE,
  initial: { 'audio0.device': 'ich9-intel-hda', 'audio0.driver': 'none' },
  inputs: () => [
    { at: 'audio0.device', label: t('Model'), options: plain('ich9-intel-hda', 'intel-hda', 'AC97') },
    { at: 'audio0.driver', label: t('Backend driver'), options: named(withDefault({ spice: 'SPICE', none: t('no output') }, 'spice')) },
  ],
  actions: removable,
};

export const rng: Kind = {
  matches: family('rng'),
  label: labelOf,
  text: config => valueAt(config, 'rng0.source') || '/dev/urandom',
  privileges: HARDWARE_TYPE,
  rootOnly: value => value.includes('/dev/hwrng'),
  initial: { 'rng0.source': '/dev/urandom' },
  inputs: () => [
    {
      at: 'rng0.source',
      label: t('Entropy source'),
      options: plain('/dev/urandom', '/dev/random', '/dev/hwrng'),
      hint: t('Only root@pam can select /dev/hwrng.'),
    },
    { at: 'rng0.max_bytes', label: t('Limit (bytes per period)'), type: 'number', placeholder: '1024', hint: t('0 means no limit.') },
    { at: 'rng0.period', label: t('Period (ms)'), type: 'number', placeholder: '1000' },
  ],
  actions: removable,
};

export const virtiofs: Kind = {
  matches: family('virtiofs'),
  label: key => t('Shared directory {key}', { key }),
  text: (config, key) =>
    listed(
      t('mapping {name}', { name: valueAt(config, `${key}.dirid`) }),
      valueAt(config, `${key}.cache`) && t('cache: {mode}', { mode: valueAt(config, `${key}.cache`) }),
    ),
  privileges: HARDWARE_TYPE,
  editor: () => import('./EditVirtiofs.svelte'),
  actions: removable,
};

export const watchdog: Kind = {
  matches: key => key === 'watchdog',
  label: labelOf,
  text: config =>
    listed(valueAt(config, 'watchdog.model') || 'i6300esb', nameIn(watchdogActions(), valueAt(config, 'watchdog.action') || 'reset')),
  privileges: HARDWARE_TYPE,
  initial: { 'watchdog.model': 'i6300esb', 'watchdog.action': 'reset' },
  inputs: () => [
    { at: 'watchdog.model', label: t('Model'), options: named({ i6300esb: 'Intel 6300ESB (PCI)', ib700: 'iBASE 700 (ISA)' }) },
    {
      at: 'watchdog.action',
      label: t('Action'),
      options: named(withDefault(watchdogActions(), 'reset')),
      hint: t('What happens when the guest stops feeding the watchdog.'),
    },
  ],
  actions: removable,
};

export const DEVICES = [
  memory,
  processors,
  bios,
  machine,
  display,
  controller,
  cloudInitDrive,
  cd,
  disk,
  efiDisk,
  tpm,
  unused,
  card,
  pci,
  usb,
  serial,
  audio,
  rng,
  virtiofs,
  watchdog,
];
