<script lang="ts">
  // The end of a node's journal.
  import { live } from '../../api/live.svelte';
  import Awaited from '../../ui/Awaited.svelte';
  import LogTail from '../../ui/LogTail.svelte';
  import { t } from '../../ui/words';
  import type { NodeProperties } from '../node';

  const { node, path }: NodeProperties = $props();

  const LINES = 1000;

  const log = live<string[]>(() => `${path}/journal?lastentries=${LINES}`, 5);
</script>

<Awaited of={log} rows={8} />
{#if log.data?.length === 0}
  <p class="empty">{t('The journal of this node is empty.')}</p>
{:else if log.data}
  <LogTail all={log.data} limit={LINES} label={t('System log')} filename="{node}.log" />
{/if}
