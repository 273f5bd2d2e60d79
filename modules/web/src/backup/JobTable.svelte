<script lang="ts">
  // The backup jobs, each with the last result on each of its nodes.
  import { guestsIn, type Resource } from '../guests/guests';
  import type { Column } from '../ui/columns';
  import Table from '../ui/Table.svelte';
  import { moment } from '../ui/units';
  import { t } from '../ui/words';
  import { jobActions } from './jobActions';
  import { isEnabled, modes, nameOf, retentionOf, scheduleOf, selectionText, text, type Job } from './jobs';
  import Result from './Result.svelte';
  import { runOutcome, type Results } from './results';
  import { retentionText } from './retention';

  /** `running` has the backup task of each node that has one. */
  const { jobs, results, resources, running }: { jobs: Job[]; results?: Results; resources: Resource[]; running: Map<string, string> } =
    $props();

  const guests = $derived(guestsIn(resources));
  const runsOf = (job: Job) => results?.jobs.find(each => each.id === job.id)?.nodes;
  const outcomes = (job: Job) => (runsOf(job) ?? []).map(run => ({ node: run.node, outcome: runOutcome(run, running.get(run.node)) }));
  const lastRun = (job: Job) => Math.max(0, ...(runsOf(job) ?? []).map(run => run.endtime ?? 0));
  const nothing = (job: Job) => (!runsOf(job) ? t('unknown') : runsOf(job)?.length ? t('no run recorded') : t('selects no guest'));
  const hasResults = (job: Job) => runsOf(job)?.some(run => run.endtime || run.due);

  const columns: Column<Job>[] = [
    { id: 'job', label: t('Job'), text: nameOf },
    { id: 'guests', label: t('Guests'), text: job => selectionText(job, guests) },
    { id: 'schedule', label: t('Schedule'), text: scheduleOf },
    { id: 'storage', label: t('Storage'), text: job => text(job, 'storage') || text(job, 'dumpdir') || t('Default') },
    { id: 'mode', label: t('Mode'), text: job => modes().find(mode => mode.value === job.mode)?.label ?? t('Default'), optional: true },
    { id: 'retention', label: t('Retention'), text: job => (retentionOf(job) ? retentionText(retentionOf(job)) : t('storage default')) },
    { id: 'last', label: t('Last run'), text: job => (lastRun(job) ? moment(lastRun(job)) : ''), order: lastRun },
    {
      id: 'result',
      label: t('Last result'),
      text: job =>
        hasResults(job)
          ? outcomes(job)
              .map(({ node, outcome }) => `${node}: ${outcome.word}`)
              .join('; ')
          : nothing(job),
    },
    {
      id: 'next',
      label: t('Next run'),
      text: job => (!isEnabled(job) ? t('disabled') : job['next-run'] ? moment(job['next-run']) : t('never')),
      order: job => job['next-run'] ?? Infinity,
    },
  ];
</script>

{#snippet job(row: Job)}<span class="name">{text(row, 'comment') || row.id}</span>{#if row.comment}<br /><span class="dim">
      {row.id}
    </span>{/if}{/snippet}

{#snippet result(row: Job)}
  {#if hasResults(row)}
    {#each outcomes(row) as { node, outcome } (node)}<Result {node} {outcome} />{/each}
  {:else}
    <span class="dim">{nothing(row)}</span>
  {/if}
{/snippet}

<Table
  name="backup-jobs"
  label={t('Backup jobs')}
  rows={jobs}
  key={row => row.id}
  {columns}
  cells={{ job, result }}
  actions={row => jobActions(resources, row)}
/>
