<script lang="ts">
  // Shows a loading indicator or an error until there is a response.
  import type { Answer } from '../api/live.svelte';
  import Icon from './Icon.svelte';
  import { capital, t } from './words';

  const { of, rows = 3 }: { of: Answer<unknown>; rows?: number } = $props();
</script>

{#if of.data === undefined}
  {#if of.error}
    <p class="failure" role="status"><Icon shape="warn" tone="warn" /><span>{capital(of.error.message)}</span></p>
  {:else}
    <div class="awaited" role="status" aria-label={t('loading')}>
      {#each { length: rows }, index (index)}<span class="skeleton"></span>{/each}
    </div>
  {/if}
{/if}
