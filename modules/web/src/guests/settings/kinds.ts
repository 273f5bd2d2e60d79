// The rows of a guest's settings, and how each kind of them is shown and edited.
import type { OptionValue, PendingOption } from '../../api/answers';
import type { Choice } from '../../ui/choice';
import type { Flaw, Option } from '../../ui/Field.svelte';
import type { Loader } from '../../ui/Lazy.svelte';
import type { Guest } from '../guests';
import type { Config } from '../hardware';
import type { Typed } from './values';

/** One field of a form. */
export interface Input {
  /** "cores" or "net0.bridge" */
  at: string;
  label: string;
  hint?: string;
  warning?: string;
  placeholder?: string;
  type?: 'text' | 'number' | 'password' | 'area';
  options?: Option[];
  known?: string[];
  mono?: boolean;
  check?: (value: string) => Flaw | undefined;
  /** Makes it a checkbox, with this state when the value is not set. */
  absent?: boolean;
  /** A checkbox's values for off and on, if not 0 and 1. */
  words?: [string, string];
}

/** What a dialog edits. */
export interface Subject {
  guest: Guest;
  /** With the pending changes applied. */
  config: Config;
  /** The option; the configuration does not have it if it is being added. */
  key: string;
  label: string;
}

export type Editor = Subject & { close: () => void };

export interface Kind {
  /** The options of a row that is always listed. */
  keys?: string[];
  /** Or: which options get a row each. */
  matches?: (key: string, value: string) => boolean;
  label: (key: string) => string;
  text: (config: Config, key: string) => string;
  /** The user needs one of these on the guest. */
  privileges: string[];
  /** Whether only root@pam may change this value. */
  rootOnly?: (value: string) => boolean;
  /** Its form: fields, or a dialog of its own. */
  inputs?: (key: string, config: Config) => Input[];
  editor?: Loader<Editor>;
  /** The proposed values of a new one. */
  initial?: Typed;
  /** Besides Edit. */
  actions?: (subject: Subject) => Choice[];
}

export interface Row {
  kind: Kind;
  key: string;
  label: string;
  /** The running value; undefined if the device is only pending. */
  text?: string;
  /** The options with a pending change. */
  pending: string[];
  /** The value after the next start; undefined if the device is then removed. */
  next?: string;
}

/** A row of `GET …/pending`. */
export type PendingRow = PendingOption;

export interface Configs {
  running: Config;
  next: Config;
  /** The options with a pending change. */
  pending: string[];
}

export function configsIn(rows: PendingRow[]): Configs {
  const by = (value: (row: PendingRow) => OptionValue | undefined) =>
    Object.fromEntries(rows.map(row => [row.key, value(row)]).filter(([, found]) => found !== undefined));
  return {
    running: by(row => row.value),
    next: by(row => (row.delete ? undefined : (row.pending ?? row.value))),
    pending: rows.filter(row => row.delete || row.pending !== undefined).map(row => row.key),
  };
}

/** In the order of the kinds; an option belongs to the first kind that takes it. */
export function rowsOf(kinds: Kind[], { running, next, pending }: Configs): Row[] {
  const all = { ...running, ...next };
  const left = new Set(Object.keys(all).sort((a, b) => a.localeCompare(b, 'en', { numeric: true })));
  return kinds.flatMap(kind => {
    const groups = kind.keys ? [kind.keys] : [...left].filter(key => kind.matches?.(key, String(all[key]))).map(key => [key]);
    groups.flat().forEach(key => left.delete(key));
    return groups.map((keys): Row => {
      const [key] = keys;
      const text = (config: Config) => (kind.keys || key in config ? kind.text(config, key) : undefined);
      return {
        kind,
        key,
        label: kind.label(key),
        text: text(running),
        next: text(next),
        pending: keys.filter(each => pending.includes(each)),
      };
    });
  });
}

/** Options whose labels are their values. */
export const plain = (...values: string[]): Option[] => values.map(value => ({ value, label: value }));

export const named = (labels: Record<string, string>): Option[] => Object.entries(labels).map(([value, label]) => ({ value, label }));
