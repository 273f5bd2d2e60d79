// The rows of a container's Resources tab.
import { isOn } from '../api/edit';
import { isRoot, may } from '../api/session.svelte';
import { openLazily } from '../frame/dialogs.svelte';
import type { Guest } from '../guests/guests';
import { bytesOf, free, storageOf, type Config } from '../guests/hardware';
import { listed, OPTIONS } from '../guests/settings/common';
import { edit, mayChange, removal } from '../guests/settings/editing';
import type { Kind, Subject } from '../guests/settings/kinds';
import { partsAt, valueAt } from '../guests/settings/values';
import type { Choice } from '../ui/choice';
import { exactSize, MIB } from '../ui/sizes';
import { n, t } from '../ui/words';

const DISKS = ['VM.Config.Disk'];

/** Of both memory and swap. */
const DEFAULT_MIB = 512;

export const limitBytes = (config: Config, key: 'memory' | 'swap') => Number(config[key] ?? DEFAULT_MIB) * MIB;

const memory: Kind = {
  keys: ['memory', 'swap'],
  label: () => t('Memory'),
  text: config =>
    listed(
      exactSize(limitBytes(config, 'memory')),
      limitBytes(config, 'swap') ? t('{size} of swap', { size: exactSize(limitBytes(config, 'swap')) }) : t('no swap'),
    ),
  privileges: ['VM.Config.Memory'],
  editor: () => import('./EditMemory.svelte'),
};

const processors: Kind = {
  keys: ['cores', 'cpulimit', 'cpuunits'],
  label: () => t('Processors'),
  text: ({ cores, cpulimit, cpuunits }) =>
    listed(
      cores ? n(Number(cores), '{n} core', '{n} cores') : t('all cores of the node'),
      Number(cpulimit) > 0 && t('CPU limit {n}', { n: Number(cpulimit) }),
      cpuunits !== undefined && t('CPU units {n}', { n: Number(cpuunits) }),
    ),
  privileges: ['VM.Config.CPU'],
  inputs: () => [
    { at: 'cores', label: t('Cores'), type: 'number', placeholder: t('all cores of the node') },
    { at: 'cpulimit', label: t('CPU limit'), placeholder: t('unlimited'), hint: t('CPU time, in cores: 0.5 is half of one core.') },
    { at: 'cpuunits', label: t('CPU units'), type: 'number', placeholder: '100', hint: t('Its weight when guests compete for CPU time.') },
  ],
};

/** A bind mount or a device mount has a path of the host instead of a volume. */
export const isOnHost = (config: Config, key: string) => valueAt(config, `${key}.volume`).startsWith('/');

function mountText(config: Config, key: string) {
  const { volume = '', mp, size, backup, ro, replicate, shared, mountoptions } = Object.fromEntries(partsAt(config, key));
  const bytes = bytesOf(size ?? '');
  const where = `${t('on {storage}', { storage: storageOf(volume) })} (${volume.split(/[:/]/).at(-1)})`;
  return listed(
    mp,
    isOnHost(config, key) ? t('{path} of the host', { path: volume }) : bytes ? `${exactSize(bytes)} ${where}` : where,
    isOn(ro) && t('read-only'),
    key !== 'rootfs' && (isOnHost(config, key) || !isOn(backup)) && t('not backed up'),
    !isOn(replicate, true) && t('not replicated'),
    isOn(shared) && t('available on all nodes'),
    mountoptions?.replaceAll(';', ', '),
  );
}

const unless = (why: string | false, choice: Choice): Choice => (why ? { ...choice, disabled: true, hint: why } : choice);

const protectedBy = ({ config }: Subject) => isOn(config.protection) && t('Turn off the protection in Options first.');

const volumeActions = (subject: Subject): Choice[] =>
  isOnHost(subject.config, subject.key)
    ? []
    : [
        { label: t('Resize…'), run: () => openLazily(() => import('../guests/hardware/ResizeDisk.svelte'), subject) },
        unless(subject.guest.status !== 'stopped' && t('Shut down the guest first.'), {
          label: t('Move storage…'),
          run: () => openLazily(() => import('./MoveVolume.svelte'), subject),
        }),
      ];

function detachment(subject: Subject): Choice {
  const text = isOnHost(subject.config, subject.key)
    ? t('The container loses this mount point from its next start. The files on the host are kept.')
    : t('The container loses this mount point from its next start. The data is kept as an unused disk.');
  return unless(protectedBy(subject), removal(subject, text, t('Detach')));
}

const mounted = {
  text: mountText,
  privileges: DISKS,
  rootOnly: (value: string) => /(?:^|,)(?:(?:volume=)?\/|idmap=)/.test(value),
  editor: () => import('./EditMountPoint.svelte'),
};

const rootDisk: Kind = { ...mounted, matches: key => key === 'rootfs', label: () => t('Root disk'), actions: volumeActions };

const mountPoint: Kind = {
  ...mounted,
  matches: key => /^mp\d+$/.test(key),
  label: key => t('Mount point {key}', { key }),
  actions: subject => [...volumeActions(subject), detachment(subject)],
};

const unused: Kind = {
  matches: key => /^unused\d+$/.test(key),
  label: key => t('Unused disk {n}', { n: key.replace('unused', '') }),
  text: (config, key) => String(config[key]),
  privileges: DISKS,
  actions: subject => [
    {
      label: t('Attach…'),
      run: () =>
        openLazily(() => import('./EditMountPoint.svelte'), {
          ...subject,
          key: free(subject.config, 'mp'),
          label: t('Mount point'),
          volume: valueAt(subject.config, `${subject.key}.file`),
        }),
    },
    unless(
      protectedBy(subject),
      removal(
        subject,
        t('The volume {volume} and all data on it are destroyed. This cannot be undone.', { volume: String(subject.config[subject.key]) }),
        t('Destroy'),
      ),
    ),
  ],
};

const device: Kind = {
  matches: key => /^dev\d+$/.test(key),
  label: key => t('Device {key}', { key }),
  text(config, key) {
    const { path, uid, gid, mode, 'deny-write': denied } = Object.fromEntries(partsAt(config, key));
    return listed(path, uid && `UID ${uid}`, gid && `GID ${gid}`, mode, isOn(denied) && t('read-only'));
  },
  privileges: OPTIONS,
  rootOnly: () => true,
  inputs: key => [
    {
      at: `${key}.path`,
      label: t('Device path'),
      mono: true,
      placeholder: '/dev/dri/renderD128',
      hint: t('It has the same path in the container, which then depends on this node’s hardware.'),
      check: path => (path.startsWith('/dev/') ? undefined : { text: t('Enter a path below /dev.') }),
    },
    { at: `${key}.uid`, label: t('UID in the container'), type: 'number', placeholder: '0' },
    { at: `${key}.gid`, label: t('GID in the container'), type: 'number', placeholder: '0' },
    { at: `${key}.mode`, label: t('Access mode'), placeholder: '0660' },
    { at: `${key}.deny-write`, label: t('Read-only'), absent: false },
  ],
  actions: subject => [removal(subject, t('The container loses this device from its next start.'))],
};

export const RESOURCES = [memory, processors, rootDisk, mountPoint, unused, device];

export function additions(guest: Guest, config: Config): Choice[] {
  const subject = (family: string, label: string) => ({ guest, config, key: free(config, family), label });
  return [
    mayChange(guest, mountPoint) &&
      may('Datastore.AllocateSpace') && {
        label: `${t('Mount point')}…`,
        hint: t('a new volume'),
        run: () => edit(mountPoint, subject('mp', t('Mount point'))),
      },
    isRoot() && {
      label: `${t('Bind mount')}…`,
      hint: t('a directory of the host'),
      run: () => openLazily(() => import('./EditMountPoint.svelte'), { ...subject('mp', t('Bind mount')), volume: '/' }),
    },
    isRoot() && { label: `${t('Device passthrough')}…`, run: () => edit(device, subject('dev', t('Device passthrough'))) },
  ].filter(choice => choice !== false);
}
