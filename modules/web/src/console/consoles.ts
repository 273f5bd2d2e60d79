import type { Config } from '../guests/hardware';
import { partsOf } from '../guests/property';

/** The consoles that a VM with this configuration offers. */
export function consolesOf(config: Config): { screen: boolean; serial: boolean } {
  const display = partsOf(String(config.vga ?? ''), 'type').get('type') ?? '';
  return {
    screen: !/^(?:none|serial\d)$/.test(display),
    serial: Object.entries(config).some(([key, value]) => /^serial\d$/.test(key) && value === 'socket'),
  };
}
