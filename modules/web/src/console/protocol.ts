// The console protocol: get a ticket, then open a WebSocket with it.
import type { ConsoleOffer } from '../api/answers';

/** What vncproxy and termproxy answer. */
export type Proxy = ConsoleOffer;

/** @param path of the guest, below /api2/json */
export function socketOf(path: string, { port, ticket }: Proxy, here: Pick<Location, 'protocol' | 'host'> = location): string {
  const query = new URLSearchParams({ port: String(port), vncticket: ticket });
  return `${here.protocol === 'https:' ? 'wss' : 'ws'}://${here.host}/api2/json${path}/vncwebsocket?${query}`;
}

const bytes = new TextEncoder();

/** A terminal's messages, as the API's class TerminalStream reads them; what comes back is the terminal's own output, after an "OK". */
export const message = {
  login: ({ user, ticket }: Proxy) => `${user}:${ticket}\n`,
  input: (text: string) => `0:${bytes.encode(text).length}:${text}`,
  size: (columns: number, rows: number) => `1:${columns}:${rows}:`,
  ping: () => '2',
};

/**
 * The X11 keysym of a character: Latin-1 maps directly, the rest is the Unicode code point plus an
 * offset.
 */
export const keysym = (character: string): number => {
  const code = character.codePointAt(0) ?? 0;
  if (character === '\n') {
    return 0xff0d;
  }
  return code < 0x100 ? code : 0x01000000 | code;
};

const SHIFT = 0xffe1;

/** The key events that type a character. QEMU finds the key for a keysym, but adds no modifier; Shift is as on a US keyboard. */
export function keystrokes(character: string): [keysym: number, down: boolean][] {
  const keys = [...(/[\p{Lu}~!@#$%^&*()_+{}|:"<>?]/u.test(character) ? [SHIFT] : []), keysym(character)];
  return [...keys, ...[...keys].reverse()].map((key, at) => [key, at < keys.length]);
}
