<script lang="ts">
  // Fields that are rarely needed. They unfold when the API refuses one of them.
  import type { Snippet } from 'svelte';
  import { currentForm } from '../../ui/form.svelte';

  const { title, names, children }: { title: string; names: string[]; children: Snippet } = $props();

  const form = currentForm();
  let open = $state(false);

  $effect(() => {
    if (names.some(name => form.errors[name])) {
      open = true;
    }
  });
</script>

<details bind:open>
  <summary class="link">{title}</summary>
  <div>{@render children()}</div>
</details>

<style>
  div {
    display: grid;
    gap: var(--s-4);
    padding-block-start: var(--s-3);
  }
</style>
