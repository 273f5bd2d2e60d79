// What to type instead, for the refusals whose text is fixed for scripts and does not say so.
import type { Coded } from '../ui/messages';
import { t } from '../ui/words';

/** A class for the first character, if it has its own; the class of the others; and their number. */
const WORD = /^(?:\[([^[\]^\\]+)\])?\[([^[\]^\\]+)\](?:[*+]|\{(\d+)(?:,(\d+))?\})$/;

const charactersOf = (range: string) => (range.match(/.-.|./g) ?? []).map(each => (each === ' ' ? t('space') : each)).join(' ');

function wordAdvice([, first, others, min, max = min]: string[]): string {
  const [least, most] = [min, max].map(count => Number(count) + (first ? 1 : 0));
  return [
    t('Use only these characters: “{characters}”.', { characters: charactersOf(others) }),
    first && t('Begin with one of “{characters}”.', { characters: charactersOf(first) }),
    min && t('Length: {length}.', { length: least === most ? least : `${least}–${most}` }),
  ]
    .filter(Boolean)
    .join(' ');
}

function patternAdvice(pattern: string, description: string): string {
  const word = WORD.exec(pattern);
  if (word) {
    return wordAdvice(word);
  }
  const path = /^(\/(?:\w+\/)*)\[[^\]]+\]\{[\d,]+\}(?:\\(\.\w+))?$/.exec(pattern);
  if (path) {
    return t('Enter an absolute path of the form {form}', { form: `${path[1]}…${path[2] ?? ''}` });
  }
  if (pattern.startsWith('https?://')) {
    return t('Enter a URL that begins with https:// or http://, without spaces.');
  }
  const [, spaceless, max] = /^\[\^(\\s)?\\p\{Cntrl\}\]\{[01],(\d+)\}$/.exec(pattern) ?? [];
  if (max) {
    return spaceless
      ? t('Enter at most {max} characters, without spaces.', { max })
      : t('Enter one line of at most {max} characters.', { max });
  }
  const rule = t('The value must match the regular expression {pattern}', { pattern });
  return description ? `${description.replace(/\.$/, '')}. ${rule}` : rule;
}

const address = (example: string) => t('Enter an address without a prefix length, such as {example}.', { example });
const network = (example: string) => t('Enter an address with its prefix length, such as {example}.', { example });

/** Undefined if the refusal's own text is the best there is. */
export function advice({ code, args }: Coded): string | undefined {
  switch (code) {
    case 'parameter.pattern':
      return args.pattern ? patternAdvice(String(args.pattern), String(args.description ?? '')) : undefined;
    case 'parameter.format':
      return advice(args.format as Coded);
    case 'parameter.format.ipv4-address':
      return address('192.0.2.1');
    case 'parameter.format.ipv6-address':
      return address('2001:db8::1');
    case 'parameter.format.ipv4-network':
      return network('192.0.2.10/24');
    case 'parameter.format.ipv6-network':
      return network('2001:db8::10/64');
    case 'parameter.format.node':
    case 'parameter.node-name':
      return t('Letters, digits and hyphens only.');
    case 'parameter.format.storage':
      return t('Use letters, digits, dots, hyphens or underscores. Begin with a letter, and end with a letter or digit.');
    case 'download.checksum-mismatch':
      return t('The file’s checksum is {found}, not {wanted}. Check the checksum and its algorithm, or get the file again.', {
        found: String(args.found),
        wanted: String(args.wanted),
      });
    default:
      return undefined;
  }
}
