// A form's refusals, each at its field.
import { createContext } from 'svelte';

export class Form {
  /** What the API refused, by parameter. */
  errors = $state.raw<Record<string, string>>({});
  private readonly names = new Set<string>();

  /** A field says that it shows the errors of these parameters. */
  claim(names: string[]) {
    names.forEach(name => this.names.add(name));
  }

  /** What no field shows. */
  get others(): string[] {
    return Object.entries(this.errors).filter(([name]) => !this.names.has(name)).map(([name, why]) => `${name}: ${why}`);
  }

  /** A field was changed: what was wrong with it is worth nothing now. */
  forget(name: string) {
    if (this.errors[name]) {
      this.errors = Object.fromEntries(Object.entries(this.errors).filter(([each]) => each !== name));
    }
  }
}

export const [currentForm, provideForm] = createContext<Form>();
