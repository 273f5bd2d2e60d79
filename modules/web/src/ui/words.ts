// The console's sentences in the browser's language. English is the key; fr.json has the French.

export type Dictionary = Record<string, string>;

let dictionary: Dictionary = {};
let locale = 'en-GB';

/** Patterns of the API's messages, each with its translation. */
let known: [RegExp, string][] = [];

/**
 * Call before anything is shown. @param api the API's messages, with `{name}` for variable parts
 */
export function speak(language: string, words: Dictionary, api: Dictionary = {}) {
  locale = language;
  dictionary = words;
  known = Object.entries(api).map(([english, translated]) => [new RegExp(`^${english.replace(/[.*+?^$()|[\]\\]/g, '\\$&').replace(/\{(\w+)\}/g, '(?<$1>.+?)')}$`), translated]);
}

/** A sentence of the API; one that nobody translated stays English. */
export const told = (text: string) =>
  text
    .split('; ')
    .map(part => {
      for (const [english, translated] of known) {
        const found = english.exec(part);
        if (found) {
          return translated.replace(/\{(\w+)\}/g, (_, name: string) => found.groups?.[name] ?? '');
        }
      }
      return part;
    })
    .join('; ');

export const language = () => locale;

/** A sentence; `{name}` in it is replaced by the value of that name. */
export function t(text: string, values: Record<string, string | number> = {}): string {
  return (dictionary[text] ?? text).replace(/\{(\w+)\}/g, (whole, name: string) => String(values[name] ?? whole));
}

/** One or many: `n(2, '{n} guest selected', '{n} guests selected')`. */
export function n(count: number, one: string, many: string, values: Record<string, string | number> = {}): string {
  return t(count === 1 ? one : many, { n: count, ...values });
}

/** "a, b and c" */
export const list = (names: string[]) => (names.length < 2 ? names.join('') : t('{names} and {last}', { names: names.slice(0, -1).join(', '), last: names.at(-1) ?? '' }));

export const capital = (sentence: string) => sentence.charAt(0).toUpperCase() + sentence.slice(1);
