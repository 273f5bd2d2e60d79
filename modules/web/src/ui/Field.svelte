<script lang="ts" module>
  export interface Option {
    value: string;
    label: string;
  }

  /** A validation error, with the corrected value if it is known. */
  export interface Flaw {
    text: string;
    instead?: string;
  }
</script>

<script lang="ts">
  // A form field. Its error is shown below it after it loses focus or is submitted.
  import { untrack } from 'svelte';
  import { currentForm } from './form.svelte';
  import Icon from './Icon.svelte';
  import { t } from './words';

  interface Properties {
    /** The API's parameter. */
    name: string;
    /** Further parameters whose errors belong here. */
    also?: string[];
    label: string;
    value: string;
    hint?: string;
    /** About a value that is allowed, but probably not intended. */
    warning?: string;
    type?: 'text' | 'number' | 'password' | 'date' | 'area';
    min?: number;
    max?: number;
    /** To choose from; the value is one of them. */
    options?: Option[];
    /** Suggestions; other values are allowed. */
    known?: string[];
    placeholder?: string;
    check?: (value: string) => Flaw | undefined;
    mono?: boolean;
  }

  let {
    name,
    also = [],
    label,
    value = $bindable(),
    hint,
    warning,
    type = 'text',
    min,
    max,
    options,
    known,
    placeholder,
    check,
    mono,
  }: Properties = $props();

  const id = $props.id();
  const form = currentForm();
  // Its names do not change while a form is open.
  // svelte-ignore state_referenced_locally
  form.claim([name, ...also]);

  let left = $state(false);
  const refused = $derived([name, ...also].map(each => form.errors[each]).find(Boolean));
  const flaw = $derived<Flaw | undefined>(
    refused ? { text: refused, instead: check?.(value)?.instead } : left ? check?.(value) : undefined,
  );
  /** Whether there is a warning that the form's error does not repeat. */
  const news = $derived(warning && !form.trouble.toLowerCase().includes(warning.toLowerCase()));
  const common = $derived({
    id,
    name,
    'aria-invalid': flaw ? ('true' as const) : undefined,
    'aria-describedby': flaw || news || hint ? `${id}-note` : undefined,
    onblur: () => (left = true),
    oninput: () => [name, ...also].forEach(each => form.forget(each)),
  });

  // A list that arrives late selects an entry without an input event.
  const selected = $derived(Boolean(options && value));
  $effect(() => {
    if (selected) {
      untrack(() => common.oninput());
    }
  });

  function mend(instead: string) {
    value = instead;
    common.oninput();
  }
</script>

<div class="field">
  <label for={id}>{label}</label>
  {#if options}
    <select class="input" bind:value {...common}>
      {#each options as option (option.value)}<option value={option.value}>{option.label}</option>{/each}
    </select>
  {:else if type === 'area'}
    <textarea class={['input', { 'is-mono': mono }]} rows="6" {placeholder} bind:value {...common}></textarea>
  {:else}
    <input
      class={['input', { 'is-mono': mono }]}
      type={type === 'number' ? 'text' : type}
      inputmode={type === 'number' ? 'numeric' : undefined}
      data-min={min}
      data-max={max}
      list={known ? `${id}-known` : undefined}
      autocomplete={type === 'password' ? 'new-password' : 'off'}
      spellcheck="false"
      {placeholder}
      bind:value
      {...common}
    />
    {#if known}<datalist id="{id}-known">
        {#each known as each (each)}<option value={each}></option>{/each}
      </datalist>{/if}
  {/if}
  {#if flaw}
    <p class="error" id="{id}-note">
      <Icon shape="warn" /><span>
        {flaw.text}
        {#if flaw.instead}<button type="button" class="link" onclick={() => mend(flaw.instead ?? '')}>
            {t('Use {value}', { value: flaw.instead })}
          </button>{/if}
      </span>
    </p>
  {:else if news}
    <p class="hint" id="{id}-note"><Icon shape="warn" tone="warn" /> {warning}</p>
  {:else if hint}
    <p class="hint" id="{id}-note">{hint}</p>
  {/if}
</div>
