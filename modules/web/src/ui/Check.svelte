<script lang="ts">
  // A checkbox in a dialog: the label is the standard noun, the hint a plain sentence.
  import { currentForm } from './form.svelte';
  import Icon from './Icon.svelte';

  let {
    name,
    label,
    hint,
    disabled,
    checked = $bindable(),
  }: { name: string; label: string; hint?: string; disabled?: boolean; checked: boolean } = $props();

  const id = $props.id();
  const form = currentForm();
  // svelte-ignore state_referenced_locally
  form.claim([name]);

  const refused = $derived(form.errors[name]);
</script>

<div class="field">
  <label class="check">
    <input
      type="checkbox"
      {name}
      {disabled}
      bind:checked
      aria-invalid={refused ? 'true' : undefined}
      aria-describedby={refused || hint ? id : undefined}
      onchange={() => form.forget(name)}
    />{label}
  </label>
  {#if refused}
    <p class="error" {id}><Icon shape="warn" /><span>{refused}</span></p>
  {:else if hint}
    <p class="hint" {id}>{hint}</p>
  {/if}
</div>
