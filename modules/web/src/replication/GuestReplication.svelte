<script lang="ts">
  // A guest's replication jobs.
  import { live, type Answer } from '../api/live.svelte';
  import type { Guest, Resource } from '../guests/guests';
  import Awaited from '../ui/Awaited.svelte';
  import Section from '../ui/Section.svelte';
  import { t } from '../ui/words';
  import { addJob, replicable } from './actions';
  import type { Job } from './jobs';
  import JobTable from './JobTable.svelte';

  const { guest, resources }: { guest: Guest; resources: Answer<Resource[]> } = $props();

  const jobs = live<Job[]>(() => '/cluster/replication', 10);
  const own = $derived(jobs.data?.filter(job => job.guest === guest.vmid));
  const mayAdd = $derived(replicable(resources.data ?? []).some(each => each.vmid === guest.vmid));
</script>

{#snippet end()}
  {#if mayAdd && own}<button class="button is-main" onclick={() => addJob(resources.data ?? [], [guest], own)}>
      {t('Add a replication job')}
    </button>{/if}
{/snippet}

<Section title={t('Replication jobs')} {end}>
  <Awaited of={jobs} />
  {#if own?.length}
    <JobTable jobs={own} resources={resources.data ?? []} ofGuest />
  {:else if own}
    <p class="empty">{t('No replication jobs. Replication lets a guest without shared storage fail over to another node.')}</p>
  {/if}
</Section>
