<script lang="ts">
  // The server's verdict on replication, and all jobs.
  import { live, type Answer } from '../api/live.svelte';
  import Verdict from '../backup/Verdict.svelte';
  import type { Resource } from '../guests/guests';
  import Awaited from '../ui/Awaited.svelte';
  import { t } from '../ui/words';
  import { addJob, replicable } from './actions';
  import type { Job } from './jobs';
  import JobTable from './JobTable.svelte';

  const { resources }: { resources: Answer<Resource[]> } = $props();

  const jobs = live<Job[]>(() => '/cluster/replication', 10);
  const guests = $derived(replicable(resources.data ?? []));
</script>

<Verdict check="replication" title={t('Replication')}>
  {#if guests.length && jobs.data}<button class="button is-main" onclick={() => addJob(resources.data ?? [], guests, jobs.data ?? [])}>
      {t('Add a replication job')}
    </button>{/if}
</Verdict>
<div>
  <Awaited of={resources.data ? jobs : resources} rows={4} />
  {#if jobs.data?.length && resources.data}
    <JobTable jobs={jobs.data} resources={resources.data} />
  {:else if jobs.data?.length === 0}
    <p class="empty">{t('No replication jobs. Replication lets a guest without shared storage fail over to another node.')}</p>
  {/if}
</div>
