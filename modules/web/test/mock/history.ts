// A history that did not happen: some days' work, a weekend, and a time when nobody measured.
import { GIB, now } from './cluster';

/** Seconds between rows, and how many there are. */
const TIMEFRAMES: Record<string, [step: number, rows: number]> = { hour: [60, 60], day: [60, 1440], week: [1800, 336], month: [1800, 1440], year: [21600, 1460] };

const DAY = 86400;

/** @param kind of what has it; none = a node */
export function history(kind: string, timeframe: string): object[] {
  const [step, count] = TIMEFRAMES[timeframe] ?? TIMEFRAMES.hour;
  const end = Math.floor(now() / step) * step;
  return Array.from({ length: count }, (_, index) => {
    const time = end - (count - 1 - index) * step;
    // The newest row is not written yet, and for a while there was none.
    if (index === count - 1 || (index > count * 0.3 && index < count * 0.36)) {
      return { time };
    }
    const wave = Math.sin((time / DAY) * 2 * Math.PI) + Math.sin(time / 700) / 4 + Math.sin(time / 90) / 9;
    switch (kind) {
      case 'storage':
        return { time, used: 2100 * GIB * (0.7 + (0.3 * index) / count), total: 6400 * GIB };
      case 'qemu':
      case 'lxc':
        return { time, cpu: 0.34 + 0.15 * wave, maxcpu: 4, mem: GIB * (8 + wave / 2), maxmem: 12 * GIB, netin: 2e6 * (1.5 + wave), netout: 1e6, diskread: 6e6 * (1.4 - wave), diskwrite: 2e6 };
      default:
        return { time, cpu: 0.36 + 0.2 * wave, maxcpu: 16, iowait: 0.03 + 0.02 * wave, loadavg: 5 + 3 * wave, memused: GIB * (110 + 5 * wave), memtotal: 192 * GIB, netin: 2e7 * (1.5 + wave), netout: 1e7 };
    }
  });
}
