<script lang="ts" module>
  import type { Values } from '../api/edit';
  import type { Option } from './Field.svelte';

  /** A field whose value is text: "1" or "0" for a `check`, a list with commas for `checks`. */
  export interface FormField {
    name: string;
    label: string;
    type?: 'text' | 'number' | 'password' | 'area' | 'check' | 'checks';
    /** Further parameters whose errors belong here. */
    also?: string[];
    hint?: string;
    placeholder?: string;
    options?: Option[];
    known?: string[];
    mono?: boolean;
    required?: boolean;
    /** For a value that the API stores unchecked. */
    format?: { pattern: RegExp; text: string };
    /** A field that does not apply is neither shown nor saved. */
    when?: (values: Values) => boolean;
  }

  export interface FormProperties {
    title: string;
    action: string;
    /** Above the fields. */
    text?: string;
    /** Makes it a confirmation, for an action that destroys data or interrupts a service. */
    danger?: boolean;
    typed?: string;
    fields: FormField[];
    initial?: Values;
    /** @param before the values with which the form opened */
    save: (values: Values, before: Values) => Promise<unknown>;
  }

  /** Options that are labelled with their values. */
  export const plain = (values: string[]): Option[] => values.map(value => ({ value, label: value }));
</script>

<script lang="ts">
  // A dialog that is described by a list of fields.
  import { filled, flag, isOn } from '../api/edit';
  import { ApiError } from '../api/request';
  import Check from './Check.svelte';
  import Checks from './Checks.svelte';
  import Confirm from './Confirm.svelte';
  import Dialog from './Dialog.svelte';
  import Field from './Field.svelte';
  import { t } from './words';

  const { title, action, text = '', danger, typed, fields, initial = {}, save, close }: FormProperties & { close: () => void } = $props();

  const first = ({ name, type, options }: FormField) =>
    type === 'check' ? flag(isOn(initial[name])) : (initial[name] ?? (type === 'checks' ? '' : (options?.[0]?.value ?? '')));

  // svelte-ignore state_referenced_locally
  const before: Values = Object.fromEntries(fields.map(field => [field.name, first(field)]));
  const values = $state({ ...before });
  const shown = $derived(fields.filter(field => field.when?.(values) ?? true));

  /** A stored value stays visible even if it is not offered. */
  const offered = ({ name, options }: FormField) =>
    options && (!before[name] || options.some(option => option.value === before[name]) ? options : [...options, ...plain([before[name]])]);

  function flaw({ name, type, required, format }: FormField): string {
    const value = values[name].trim();
    if (!value) {
      return required ? t('This field is required.') : '';
    }
    if (type === 'number' && !/^\d+(?:\.\d+)?$/.test(value)) {
      return t('Enter a number.');
    }
    return format && values[name] !== before[name] && !format.pattern.test(value) ? format.text : '';
  }

  async function run() {
    const flaws = filled(Object.fromEntries(shown.map(field => [field.name, flaw(field)])));
    if (Object.keys(flaws).length) {
      throw new ApiError(0, '', flaws);
    }
    const entered = shown.map(({ name, type }) => [name, type === 'area' || type === 'password' ? values[name] : values[name].trim()]);
    await save(Object.fromEntries(entered), before);
  }
</script>

{#snippet body()}
  {#each shown as field (field.name)}
    {const { name, label, hint, type, also, placeholder, known, mono } = $derived(field)}
    {#if type === 'check'}
      <Check {name} {label} {hint} bind:checked={() => values[name] === '1', on => (values[name] = flag(on))} />
    {:else if type === 'checks'}
      <Checks
        {name}
        {label}
        {hint}
        options={field.options ?? []}
        bind:values={() => values[name].split(',').filter(Boolean), chosen => (values[name] = chosen.join(','))}
      />
    {:else}
      <Field {name} {label} {hint} {type} {also} {placeholder} {known} {mono} options={offered(field)} bind:value={values[name]} />
    {/if}
  {/each}
{/snippet}

{#if danger}
  <Confirm {title} {text} {action} {typed} {run} {close}>{@render body()}</Confirm>
{:else}
  <Dialog {title} {action} {run} {close}>
    {#if text}<p>{text}</p>{/if}
    {@render body()}
  </Dialog>
{/if}
