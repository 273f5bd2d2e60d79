// The API's messages in the browser's language. A field `KEY` has the English text, and `KEY-coded` its code and arguments.
import { capital, type Dictionary, language } from './words';

type Argument = string | number | Coded | Argument[];

export interface Coded {
  code: string;
  args: Record<string, Argument>;
  text: string;
}

/** By code; undefined in English. `{name}` is an argument, and `{name|one|many}` follows its number. */
let templates: Dictionary | undefined;

export function translateMessages(dictionary?: Dictionary) {
  templates = dictionary;
}

const withDecimalSign = (number: Argument) => (language().startsWith('fr') ? String(number).replace('.', ',') : String(number));

function written(value: Argument, separator = ', '): string {
  if (Array.isArray(value)) {
    return value.map(item => written(item)).join(separator);
  }
  return typeof value === 'object' ? translated(value) : typeof value === 'number' ? withDecimalSign(value) : value;
}

function isOne(value: Argument) {
  const count = Array.isArray(value) ? value.length : Number(typeof value === 'object' ? value.text : value);
  return new Intl.PluralRules(language()).select(count) === 'one';
}

/** A message without a translation stays English. */
export function translated({ code, args, text }: Coded): string {
  if (!templates) {
    return text;
  }
  if (code === 'joined') {
    return written(args.parts, String(args.separator).replace(/^[;:]/, '\u00a0$&'));
  }
  if (code === 'sentence') {
    return `${capital(written(args.clause))}.`;
  }
  if (code === 'decimal') {
    return withDecimalSign(args.value);
  }
  const fill = (whole: string, name: string, one?: string, many = '') =>
    !(name in args) ? whole : one === undefined ? written(args[name]) : isOne(args[name]) ? one : many;
  return templates[code]?.replace(/\{(\w+)(?:\|([^|}]*)\|([^|}]*))?\}/g, fill) ?? text;
}

type Having<K extends string, V> = { [key in K]?: V | null };

const codedForm = (answer: object, key: string) => (answer as Record<string, unknown>)[`${key}-coded`];

/** Undefined for a program's output, and for an answer of 0.3.0. */
export const coded = <K extends string>(answer: Having<NoInfer<K>, string>, key: K) => codedForm(answer, key) as Coded | undefined;

const verbatim = (text: string): Coded => ({ code: 'verbatim', args: {}, text });

export const codedEach = <K extends string>(answer: Having<NoInfer<K>, string[]>, key: K): Coded[] =>
  (codedForm(answer, key) as Coded[] | undefined) ?? answer[key]?.map(verbatim) ?? [];

/** A text field of an answer: `say(finding, 'title')`. */
export const say = <K extends string>(answer: Having<NoInfer<K>, string>, key: K) =>
  translated(coded(answer, key) ?? verbatim(answer[key] ?? ''));

export const sayEach = <K extends string>(answer: Having<NoInfer<K>, string[]>, key: K) => codedEach(answer, key).map(translated);
