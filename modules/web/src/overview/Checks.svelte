<script lang="ts">
  // The status of the HA components and the cluster's infrastructure.
  import type { Answer } from '../api/live.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import Icon from '../ui/Icon.svelte';
  import Section from '../ui/Section.svelte';
  import { t } from '../ui/words';
  import { checks } from './checks';
  import type { HaRow } from './health';
  import type { Fact } from './infrastructure';

  const { status, facts = [] }: { status: Answer<HaRow[]>; facts?: Fact[] } = $props();
</script>

<Section title={t('Checks')}>
  <Awaited of={status} rows={5} />
  {#if status.data || facts.length}
    <dl class="props">
      {#each checks(status.data ?? []) as check (check.what)}<div><dt>{check.what}</dt><dd>{check.how}</dd></div>{/each}
      {#each facts as fact (fact.what)}<div><dt>{fact.what}</dt><dd>{#if fact.wrong}<Icon shape="warn" tone="warn" />{/if} {fact.how}</dd></div>{/each}
    </dl>
  {/if}
</Section>
