<script lang="ts">
  // The server's verdict on backups, the jobs with their last results, and each guest's last backup.
  import { live, type Answer } from '../api/live.svelte';
  import { mayOn } from '../api/session.svelte';
  import { guestsIn, type Resource } from '../guests/guests';
  import type { Task } from '../tasks/tasks';
  import Awaited from '../ui/Awaited.svelte';
  import Section from '../ui/Section.svelte';
  import { t } from '../ui/words';
  import GuestTable from './GuestTable.svelte';
  import { editJob } from './jobActions';
  import type { Job } from './jobs';
  import JobTable from './JobTable.svelte';
  import type { Results } from './results';
  import Verdict from './Verdict.svelte';

  const { resources }: { resources: Answer<Resource[]> } = $props();

  const jobs = live<Job[]>(() => '/cluster/backup', 15);
  const results = live<Results>(() => '/cluster/quorate/backups', 10);
  const tasks = live<Task[]>(() => '/cluster/tasks', 3);

  const guests = $derived(guestsIn(resources.data));
  /** Scheduled backups, by node; theirs is a task without a guest. */
  const running = $derived(
    new Map(
      (tasks.error ? [] : (tasks.data ?? []))
        .filter(task => task.type === 'vzdump' && !task.id && !task.endtime)
        .map(task => [task.node, task.upid]),
    ),
  );
</script>

<Verdict check="backups" title={t('Backup')}>
  {#if mayOn('/', 'Sys.Modify') && resources.data}<button class="button is-main" onclick={() => editJob(resources.data ?? [])}>
      {t('Add a job')}
    </button>{/if}
</Verdict>
<Section title={t('Backup jobs')}>
  <Awaited of={jobs.data && results.data && results.error ? results : jobs} rows={4} />
  {#if jobs.data?.length}
    <JobTable jobs={jobs.data} results={results.data} resources={resources.data ?? []} {running} />
  {:else if jobs.data}
    <p class="empty">{t('No backup jobs yet. A job backs up guests on a schedule, for example every night.')}</p>
  {/if}
</Section>
<Section title={t('Last backup of each guest')}>
  <Awaited of={resources.data ? results : resources} rows={6} />
  {#if results.data && guests.length}
    <GuestTable {guests} results={results.data.guests} jobs={jobs.data ?? []} {running} />
  {:else if results.data && resources.data}
    <p class="empty">{t('No guests.')}</p>
  {/if}
</Section>
