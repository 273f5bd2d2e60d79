<script lang="ts">
  // The server's findings as notices, with their buttons. Nothing is shown without a current report.
  import { live } from '../api/live.svelte';
  import { guestsIn, type Resource } from '../guests/guests';
  import { t } from '../ui/words';
  import { health } from './health.svelte';
  import Notice from './Notice.svelte';
  import { FINDINGS_SHOWN, type Finding, type Selection } from './report';

  interface Properties extends Selection {
    /** Leaves out findings that the page shows in another way. */
    except?: (finding: Finding) => boolean;
    /** The ID of the finding that the page's heading states. */
    stated?: string;
  }

  const { except, stated, ...selection }: Properties = $props();

  const checked = health();
  const findings = $derived(checked.findings(selection).filter(finding => !except?.(finding)));
  const resources = live<Resource[]>(() => '/cluster/resources', 3);
  const guests = $derived(guestsIn(resources.data));

  let all = $state(false);
  const shown = $derived(all ? findings : findings.slice(0, FINDINGS_SHOWN));
</script>

{#if findings.length}
  <div class="notices">
    {#each shown as finding (finding.id)}<Notice {finding} {guests} stated={finding.id === stated} />{/each}
    {#if findings.length > shown.length}<button class="button is-quiet more" onclick={() => (all = true)}>
        {t('and {n} more', { n: findings.length - shown.length })}
      </button>{/if}
  </div>
{/if}
