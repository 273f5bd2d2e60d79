<script lang="ts">
  import type { Snippet } from 'svelte';

  const { title, end, children }: { title: string; end?: Snippet; children: Snippet } = $props();
</script>

<section class="section">
  <header>
    <h2>{title}</h2>
    {#if end}<span class="end">{@render end()}</span>{/if}
  </header>
  {@render children()}
</section>
