<script lang="ts">
  // Several choices of one parameter, such as nodes or content types.
  import type { Option } from './Field.svelte';
  import { currentForm } from './form.svelte';
  import Icon from './Icon.svelte';

  let {
    name,
    label,
    hint,
    options,
    values = $bindable(),
  }: { name: string; label: string; hint?: string; options: Option[]; values: string[] } = $props();

  const form = currentForm();
  // svelte-ignore state_referenced_locally
  form.claim([name]);

  /** A stored value stays visible even if it is no longer offered. */
  const shown = $derived([
    ...options,
    ...values.filter(value => !options.some(option => option.value === value)).map(value => ({ value, label: value })),
  ]);

  function toggle(value: string, on: boolean) {
    values = on ? [...values, value] : values.filter(each => each !== value);
    form.forget(name);
  }
</script>

<fieldset class="field">
  <legend>{label}</legend>
  <div class="several">
    {#each shown as option (option.value)}
      <label class="check">
        <input
          type="checkbox"
          {name}
          value={option.value}
          checked={values.includes(option.value)}
          onchange={event => toggle(option.value, event.currentTarget.checked)}
        />{option.label}
      </label>
    {/each}
  </div>
  {#if form.errors[name]}
    <p class="error"><Icon shape="warn" /><span>{form.errors[name]}</span></p>
  {:else if hint}
    <p class="hint">{hint}</p>
  {/if}
</fieldset>
