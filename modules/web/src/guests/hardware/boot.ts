// The devices that a VM can boot from, and their order.
import { DRIVE, isCd, isCloudInitDrive, type Config } from '../hardware';
import { valueAt } from '../settings/values';

const keysOf = (config: Config, pattern: RegExp) =>
  Object.keys(config)
    .filter(key => pattern.test(key) && !isCloudInitDrive(key, String(config[key])))
    .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));

export const bootable = (config: Config) => [...keysOf(config, DRIVE), ...keysOf(config, /^(?:net|usb|hostpci)\d+$/)];

/** As the server reads `boot` and `bootdisk`, also in their old form: c = disk, d = CD, n = network. */
export function bootOrder(config: Config): string[] {
  const given = (valueAt(config, 'boot.order') || valueAt(config, 'bootdisk')).split(';').filter(Boolean);
  const letters = valueAt(config, 'boot.legacy');
  if (given.length && !letters) {
    return given;
  }
  const drives = (cd: boolean) => keysOf(config, DRIVE).filter(key => isCd(String(config[key])) === cd);
  const devices: Record<string, string[]> = { c: given.length ? given : drives(false), d: drives(true), n: keysOf(config, /^net\d+$/) };
  return [...new Set([...(letters || 'cdn')].flatMap(letter => devices[letter] ?? []))];
}
