<script lang="ts">
  // The guests that a finding affects.
  import { label } from '../guests/guests';
  import { say } from '../ui/messages';
  import { t } from '../ui/words';
  import type { Finding } from './report';

  const { finding }: { finding: Finding } = $props();

  const SHOWN = 12;

  let all = $state(false);
  const guests = $derived(finding.guests ?? []);
  const shown = $derived(all ? guests : guests.slice(0, SHOWN));
</script>

{#if guests.length}
  <p class="text">
    {t('{label}:', { label: say(finding, 'guests-title') })}
    {#each shown as guest, index (guest.vmid)}{index ? ', ' : ''}<a href="#/guest/{guest.vmid}">{label(guest)}</a>{/each}
    {#if guests.length > shown.length}<button class="link" onclick={() => (all = true)}>
        {t('and {n} more', { n: guests.length - shown.length })}
      </button>{/if}
  </p>
{/if}

<style>
  a {
    text-decoration: underline;
  }
</style>
