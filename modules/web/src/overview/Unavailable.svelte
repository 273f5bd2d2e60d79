<script lang="ts">
  // Stands in for the health report while there is no current one. The previous one is never shown.
  import Awaited from '../ui/Awaited.svelte';
  import { t } from '../ui/words';
  import type { Health } from './health.svelte';

  const { of, rows }: { of: Health; rows?: number } = $props();

  const error = $derived(of.pending ? undefined : (of.answer.error ?? new Error(t('The node is slow to respond.'))));
</script>

{#if !of.report}<Awaited of={{ data: undefined, at: 0, error, retry: () => of.answer.retry?.() }} {rows} />{/if}
