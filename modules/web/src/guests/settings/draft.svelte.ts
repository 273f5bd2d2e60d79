// The state of a dialog that edits a guest's options.
import { createContext } from 'svelte';
import { isOn } from '../../api/edit';
import type { Config } from '../hardware';
import { composed, valueAt, type Typed } from './values';

/** Values are addressed as "cores" or "net0.bridge". */
export class Draft {
  typed = $state<Typed>({});

  /** @param initial the proposed values of a new device */
  constructor(
    readonly config: Config,
    initial: Typed = {},
  ) {
    this.typed = initial;
  }

  get = (at: string): string => this.typed[at] ?? valueAt(this.config, at);

  set = (at: string, value: string) => void (this.typed[at] = value);

  isOn = (at: string, absent = false) => isOn(this.get(at), absent);

  /** @param decided values that the dialog works out when it is submitted */
  wanted = (decided: Typed = {}) => composed(this.config, { ...this.typed, ...decided });
}

export const [currentDraft, provideDraft] = createContext<Draft>();
