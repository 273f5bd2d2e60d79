// The console's sentences in the browser's language. English is the key; fr.json has the French.

export type Dictionary = Record<string, string>;

let dictionary: Dictionary = {};
let locale = 'en-GB';
let plurals = new Intl.PluralRules(locale);

/** Call before anything is shown. */
export function speak(language: string, words: Dictionary) {
  locale = language;
  plurals = new Intl.PluralRules(locale);
  dictionary = words;
}

export const language = () => locale;

/** With the language's decimal sign, and exactly this many digits after it: "3.8", "3,8". */
export const decimal = (value: number, digits = 1) =>
  locale.startsWith('fr') ? value.toFixed(digits).replace('.', ',') : value.toFixed(digits);

const written = (value: string | number) =>
  typeof value === 'number' && locale.startsWith('fr') ? String(value).replace('.', ',') : String(value);

/** A sentence; `{name}` in it is replaced by the value of that name. */
export function t(text: string, values: Record<string, string | number> = {}): string {
  return (dictionary[text] ?? text).replace(/\{(\w+)\}/g, (whole, name: string) => written(values[name] ?? whole));
}

/** One or many: `n(2, '{n} guest selected', '{n} guests selected')`. */
export function n(count: number, one: string, many: string, values: Record<string, string | number> = {}): string {
  // French uses the singular for 0 and 1.5 too, which a sentence without {n} cannot say.
  const singular = count === 1 || (plurals.select(count) === 'one' && one.includes('{n}'));
  return t(singular ? one : many, { n: count, ...values });
}

/** "a, b and c" */
export const list = (names: string[]) => new Intl.ListFormat(locale.startsWith('en') ? 'en-GB' : locale).format(names);

/** A sentence that starts with a name such as vm:100, node1 or quorate-ha keeps its case. */
export const capital = (sentence: string) =>
  /^(?:\S*\d|quorate-)/.test(sentence) ? sentence : sentence.charAt(0).toUpperCase() + sentence.slice(1);

export const yesNo = (on: unknown) => (on ? t('yes') : t('no'));
