// A form's errors, by field.
import { createContext } from 'svelte';
import { ApiError } from '../api/request';

/** A refusal that the user may override. Its dialog offers that until a field changes. */
export class Overridable extends Error {
  constructor(
    message: string,
    readonly override: () => Promise<unknown>,
  ) {
    super(message);
  }
}

export class Form {
  /** The API's errors, by parameter. */
  errors = $state.raw<Record<string, string>>({});
  /** The error that is shown below all fields. */
  trouble = $state('');
  private readonly names = new Set<string>();

  /** Registers a field as showing the errors of these parameters. */
  claim(names: string[]) {
    names.forEach(name => this.names.add(name));
  }

  /** Errors that no field shows. */
  get others(): string[] {
    return Object.entries(this.errors)
      .filter(([name]) => !this.names.has(name))
      .map(([name, why]) => `${name}: ${why}`);
  }

  show(error: Error) {
    this.errors = error instanceof ApiError ? { ...error.fields } : {};
    this.trouble = Object.keys(this.errors).length ? this.others.join('; ') : error.message;
  }

  clear() {
    this.errors = {};
    this.trouble = '';
  }

  /** Clears a field's error when it changes. */
  forget(name: string) {
    if (this.errors[name]) {
      this.errors = Object.fromEntries(Object.entries(this.errors).filter(([each]) => each !== name));
    }
  }
}

export const [currentForm, provideForm] = createContext<Form>();
