// A VM's devices in words.
import { isOn } from '../../api/edit';
import { exactSize, MIB } from '../../ui/sizes';
import { size } from '../../ui/units';
import { n, t } from '../../ui/words';
import { bytesOf, DRIVE, isCd, isCloudInitDrive, storageOf, type Config } from '../hardware';
import { listed } from '../settings/common';
import { partsAt, valueAt } from '../settings/values';
import { caches, CARDS } from './names';

const fields = (config: Config, key: string): Record<string, string | undefined> => Object.fromEntries(partsAt(config, key));

export const DEFAULT_MEMORY_MIB = 512;

export const memoryBytes = (config: Config) => Number(valueAt(config, 'memory.current') || DEFAULT_MEMORY_MIB) * MIB;

export function memory(config: Config) {
  const balloon = valueAt(config, 'balloon');
  return listed(
    exactSize(memoryBytes(config)),
    balloon === '0' ? t('no ballooning') : balloon && t('minimum {size}', { size: exactSize(Number(balloon) * MIB) }),
  );
}

export function processors(config: Config) {
  const sockets = Number(config.sockets ?? 1);
  const { cputype, flags } = fields(config, 'cpu');
  return listed(
    n(Number(config.cores ?? 1) * sockets, '{n} core', '{n} cores'),
    sockets > 1 && n(sockets, 'in {n} socket', 'in {n} sockets'),
    cputype,
    flags,
    'vcpus' in config && t('vCPUs: {n}', { n: Number(config.vcpus) }),
    Number(config.cpulimit) > 0 && t('CPU limit {n}', { n: Number(config.cpulimit) }),
    'cpuunits' in config && t('CPU units {n}', { n: Number(config.cpuunits) }),
    isOn(config.numa) && 'NUMA',
  );
}

export const isLimit = (part: string) => /^(?:mbps|bps|iops)/.test(part);

/** "32 GiB on vmstore" */
export function volume(config: Config, key: string) {
  const { file = '', size: bytes } = fields(config, key);
  const where = storageOf(file) ? t('on {storage}', { storage: storageOf(file) }) : file;
  return bytes ? `${size(bytesOf(bytes))} ${where}` : where;
}

export function disk(config: Config, key: string) {
  const parts = fields(config, key);
  const name = storageOf(parts.file ?? '') && parts.file?.split(/[:/]/).at(-1);
  return listed(
    volume(config, key) + (name ? ` (${name})` : ''),
    parts.cache && t('cache: {mode}', { mode: caches()[parts.cache] ?? parts.cache }),
    parts.discard === 'on' && 'discard',
    isOn(parts.ssd) && t('SSD emulation'),
    isOn(parts.iothread) && t('IO thread'),
    isOn(parts.ro) && t('read-only'),
    !isOn(parts.backup, true) && t('not backed up'),
    !isOn(parts.replicate, true) && t('not replicated'),
    Object.keys(parts).some(isLimit) && t('I/O limits'),
  );
}

/** The disks that hold the guest's data. */
export const disksIn = (config: Config) =>
  Object.keys(config).filter(key => DRIVE.test(key) && !isCd(String(config[key])) && !isCloudInitDrive(key, String(config[key])));

export function cd(config: Config, key: string) {
  const { file = '' } = fields(config, key);
  return { none: t('empty'), cdrom: t('the host’s drive') }[file] ?? file;
}

export function card(config: Config, key: string) {
  const { model = '', macaddr, bridge, tag, trunks, mtu, rate, queues, firewall, link_down } = fields(config, key);
  return listed(
    bridge ?? t('no bridge'),
    tag && t('VLAN {n}', { n: tag }),
    trunks && t('VLAN trunks {list}', { list: trunks }),
    CARDS[model] ?? model,
    macaddr,
    mtu && `MTU ${mtu}`,
    rate && t('at most {n} MB/s', { n: rate }),
    queues && n(Number(queues), '{n} queue', '{n} queues'),
    isOn(firewall) && t('firewall'),
    isOn(link_down) && t('disconnected'),
  );
}

export function efiDisk(config: Config, key: string) {
  return listed(
    volume(config, key),
    isOn(fields(config, key)['pre-enrolled-keys']) && t('Secure Boot keys pre-enrolled'),
    config.bios !== 'ovmf' && t('unused with SeaBIOS'),
  );
}

/** A PCI or USB device. */
export function passedThrough(config: Config, key: string) {
  const parts = fields(config, key);
  return listed(
    parts.mapping ? t('mapping {name}', { name: parts.mapping }) : parts.host,
    parts.mdev,
    isOn(parts.pcie) && 'PCI Express',
    isOn(parts['x-vga']) && t('Primary GPU'),
    isOn(parts.usb3) && 'USB 3',
  );
}

export function ipConfig(config: Config, key: string) {
  const { ip, gw, ip6, gw6 } = fields(config, key);
  const gateway = (address?: string) => address && t('gateway {address}', { address });
  return listed(ip === 'dhcp' ? 'DHCP' : ip, gateway(gw), { dhcp: 'DHCPv6', auto: 'SLAAC' }[ip6 ?? ''] ?? ip6, gateway(gw6)) || 'DHCP';
}

/** Each key by its comment, or else by its type. */
export const sshKeys = (config: Config) =>
  valueAt(config, 'sshkeys')
    .split('\n')
    .filter(line => line.trim())
    .map(line => /\sAAAA\S+\s+(\S.*)$/.exec(line)?.[1] ?? line.trim().split(/\s/)[0])
    .join(', ') || t('none');
