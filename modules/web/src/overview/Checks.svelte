<script lang="ts">
  // The status of the HA components.
  import type { Answer } from '../api/live.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import Section from '../ui/Section.svelte';
  import { t } from '../ui/words';
  import { checks } from './checks';
  import type { HaRow } from './rows';

  const { status }: { status: Answer<HaRow[]> } = $props();
</script>

<Section title={t('Checks')}>
  <Awaited of={status} rows={5} />
  {#if status.data}
    <dl class="props">
      {#each checks(status.data) as check (check.what)}<div><dt>{check.what}</dt><dd>{check.how}</dd></div>{/each}
    </dl>
  {/if}
</Section>
