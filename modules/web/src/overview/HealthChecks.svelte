<script lang="ts">
  // The result of each of the server's health checks.
  import Icon from '../ui/Icon.svelte';
  import Section from '../ui/Section.svelte';
  import { t } from '../ui/words';
  import { sign, type Check } from './health';

  const { checks }: { checks: Check[] } = $props();
</script>

<Section title={t('Checks')}>
  <dl class="props">
    {#each checks as check (check.name)}<div><dt><Icon {...sign(check.status)} /> {check.name}</dt><dd>{check.summary}</dd></div>{/each}
  </dl>
</Section>
