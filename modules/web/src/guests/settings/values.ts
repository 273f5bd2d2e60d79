// Options as forms see them: property strings in their parts, without their encodings.
import { cardOf, type Config } from '../hardware';
import { fieldsOf, partsOf, written, type Parts } from '../property';

/** What a user typed, by "option" or "option.part". */
export type Typed = Record<string, string>;

/** The part that may be written without its name, and whether it usually is. */
const FIRST: [RegExp, string, bare: boolean][] = [
  [/^(?:ide|sata|scsi|virtio|efidisk|tpmstate|unused)\d+$/, 'file', true],
  [/^(?:rootfs|mp\d+)$/, 'volume', true],
  [/^dev\d+$/, 'path', true],
  [/^cpu$/, 'cputype', true],
  [/^memory$/, 'current', true],
  [/^(?:machine|vga)$/, 'type', true],
  [/^agent$/, 'enabled', true],
  [/^virtiofs\d+$/, 'dirid', true],
  [/^(?:hostpci|usb)\d+$/, 'host', false],
  [/^ipconfig\d+$/, 'ip', false],
  [/^audio0$/, 'device', false],
  [/^rng0$/, 'source', false],
  [/^watchdog$/, 'model', false],
  [/^smbios1$/, 'uuid', false],
  [/^startup$/, 'order', false],
  [/^boot$/, 'legacy', false],
];

const firstOf = (key: string) => FIRST.find(([pattern]) => pattern.test(key)) ?? ([/$/, '', false] as const);

export const SMBIOS_TEXTS = ['manufacturer', 'product', 'version', 'serial', 'sku', 'family'];

const toBase64 = (text: string) => btoa(String.fromCharCode(...new TextEncoder().encode(text)));
const fromBase64 = (text: string) => new TextDecoder().decode(Uint8Array.from(atob(text), letter => letter.charCodeAt(0)));

/** A value that is not encoded as it should be is shown as it is. */
function decodedBy(decode: (text: string) => string, text: string) {
  try {
    return decode(text);
  } catch {
    return text;
  }
}

/** A container's network devices have a name instead of a model. */
const isVmCard = (key: string, parts: Parts) => /^net\d+$/.test(key) && !parts.has('name');

export function partsAt(config: Config, key: string): Parts {
  const text = String(config[key] ?? '');
  const parts = partsOf(text, firstOf(key)[1]);
  if (text && isVmCard(key, parts)) {
    const { parts: all, model } = cardOf(text);
    return new Map([
      ['model', model],
      ['macaddr', all.get(model) ?? ''],
      ...[...all].filter(([name]) => name !== model && name !== 'model'),
    ] as [string, string][]);
  }
  if (key === 'smbios1' && parts.get('base64') === '1') {
    SMBIOS_TEXTS.filter(name => parts.has(name)).forEach(name => parts.set(name, decodedBy(fromBase64, parts.get(name) ?? '')));
  }
  return parts;
}

/** @param at "cores" or "net0.bridge" */
export function valueAt(config: Config, at: string): string {
  const [key, part] = at.split('.');
  if (part) {
    return partsAt(config, key).get(part) ?? '';
  }
  return key === 'sshkeys' ? decodedBy(decodeURIComponent, String(config[key] ?? '')) : String(config[key] ?? '');
}

/** @param typed the parts that were changed */
function textOf(key: string, given: Parts, typed: string[]): string {
  const parts = new Map([...given].filter(([, value]) => value !== ''));
  if (key === 'smbios1') {
    const texts = SMBIOS_TEXTS.filter(name => parts.has(name));
    texts.forEach(name => parts.set(name, toBase64(parts.get(name) ?? '')));
    parts.set('base64', texts.length ? '1' : '');
  }
  const fields = fieldsOf(
    key,
    typed.filter(name => key !== 'smbios1' || !SMBIOS_TEXTS.includes(name)),
  );
  if (isVmCard(key, parts)) {
    const model = parts.get('model') ?? 'virtio';
    const others = [...parts].filter(([name]) => name !== 'model' && name !== 'macaddr');
    const address = parts.get('macaddr');
    return written(new Map([address ? [model, address] : ['model', model], ...others]), 'model', { ...fields, [model]: `${key}.macaddr` });
  }
  const [, first, bare] = firstOf(key);
  return written(new Map([[first, ''], ...parts]), bare ? first : '', fields);
}

/** The new values of the options in which something was changed; their other parts are kept. Empty = remove it. */
export function composed(config: Config, typed: Typed): Record<string, string> {
  const changed = Object.entries(typed)
    .map(([at, value]) => [at, at === 'cipassword' ? value : value.trim()])
    .filter(([at, value]) => value !== valueAt(config, at).trim());
  const wanted: Record<string, string> = {};
  const edited = new Map<string, Parts>();
  for (const [at, value] of changed) {
    const [key, part] = at.split('.');
    if (part) {
      edited.set(key, (edited.get(key) ?? partsAt(config, key)).set(part, value));
    } else {
      wanted[key] = key === 'sshkeys' ? encodeURIComponent(value) : value;
    }
  }
  edited.forEach(
    (parts, key) =>
      (wanted[key] = textOf(
        key,
        parts,
        changed.filter(([at]) => at.startsWith(`${key}.`)).map(([at]) => at.slice(key.length + 1)),
      )),
  );
  return wanted;
}

/** The API refuses whole options. @returns the field that an error is about, if that is certain */
export function fieldOf(key: string, message: string, typed: Typed): string | undefined {
  if (key.includes('.') || key in typed) {
    return key;
  }
  const fields = Object.keys(typed).filter(at => at.startsWith(`${key}.`));
  const words = message.split(/[^\w-]+/);
  const quotes = (value: string) => message.includes(`'${value}'`) || message.includes(`«\u00a0${value}\u00a0»`);
  const named = fields.filter(at => words.includes(at.slice(key.length + 1)) || (typed[at] !== '' && quotes(typed[at])));
  return [named, fields].find(candidates => candidates.length === 1)?.[0];
}
