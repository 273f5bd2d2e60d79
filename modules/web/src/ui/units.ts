// Number formatting.
import { decimal, language, n, t } from './words';

const NBSP = '\u00a0';
const BYTES = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];
const OCTETS = ['o', 'Kio', 'Mio', 'Gio', 'Tio', 'Pio'];
const MINUTE = 60;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;

/** Two or three digits. */
const short = (value: number) => (value < 10 && value % 1 ? decimal(value) : String(Math.round(value)));

/** The power of 1024 in which this many bytes are shown. */
const power = (bytes: number) => Math.min(BYTES.length - 1, Math.max(0, Math.floor(Math.log2(Math.max(1, bytes)) / 10)));

/** "1.5 GiB" */
export const size = (bytes: number) =>
  short(bytes / 1024 ** power(bytes)) + NBSP + (language().startsWith('fr') ? OCTETS : BYTES)[power(bytes)];

/** "71 of 192 GiB" */
export const sizeOf = (used: number, all: number) => t('{used} of {all}', { used: short(used / 1024 ** power(all)), all: size(all) });

/** "18%" */
export const percent = (share: number) => t('{n}%', { n: Math.round(share * 100) });

/** Its largest unit: "41 days". */
export function duration(seconds: number): string {
  if (seconds >= DAY) {
    return n(Math.floor(seconds / DAY), '{n}\u00a0day', '{n}\u00a0days');
  }
  if (seconds >= HOUR) {
    return n(Math.floor(seconds / HOUR), '{n}\u00a0hour', '{n}\u00a0hours');
  }
  if (seconds >= MINUTE) {
    return n(Math.floor(seconds / MINUTE), '{n}\u00a0minute', '{n}\u00a0minutes');
  }
  return `${Math.max(0, Math.round(seconds))}${NBSP}s`;
}

/** A time in seconds since 1970; today's need no date. */
export function moment(seconds: number, now = new Date()): string {
  const when = new Date(seconds * 1000);
  const time = when.toLocaleTimeString(language(), { hourCycle: 'h23', hour: '2-digit', minute: '2-digit', second: '2-digit' });
  return when.toDateString() === now.toDateString()
    ? time
    : `${when.toLocaleDateString(language(), { day: 'numeric', month: 'short' })}, ${time}`;
}

/** Whether a text is what {@link moment} writes for another day. */
export const isDate = (text: string) => /^\S{1,6} \S{1,6}, \d\d[:.]\d\d[:.]\d\d$/.test(text);
