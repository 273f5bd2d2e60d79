<script lang="ts">
  // Backup jobs, and the guests without one.
  import { live, lookAgain, type Answer } from '../api/live.svelte';
  import { call, may } from '../api/session.svelte';
  import { open } from '../frame/dialogs.svelte';
  import { attempt } from '../frame/messages.svelte';
  import { guestsIn, type Resource } from '../guests/guests';
  import { nameOf } from '../tasks/tasks';
  import Awaited from '../ui/Awaited.svelte';
  import Icon from '../ui/Icon.svelte';
  import Menu from '../ui/Menu.svelte';
  import { moment } from '../ui/units';
  import { list, n, t } from '../ui/words';
  import AddJob from './AddJob.svelte';
  import { kept, unsaved, type Job } from './jobs';

  const { resources }: { resources: Answer<Resource[]> } = $props();

  const jobs = live<Job[]>(() => '/cluster/backup', 15);
  const guests = $derived(guestsIn(resources.data));
  const missing = $derived(jobs.data && resources.data ? unsaved(guests, jobs.data) : []);

  const whom = (job: Job) =>
    job.pool ? t('pool {name}', { name: job.pool }) : job.all ? (job.exclude ? t('all except {guests}', { guests: job.exclude }) : t('all guests')) : list(String(job.vmid ?? '').split(',').map(id => nameOf(guests, id) ?? id));

  const change = (job: Job, verb: 'PUT' | 'DELETE', parameters: Record<string, string> = {}) =>
    attempt(t('Could not change the job {job}', { job: job.id }), async () => {
      await call(verb, `/cluster/backup/${encodeURIComponent(job.id)}`, parameters);
      lookAgain(/backup/);
    });

  const choices = (job: Job) => [
    job.enabled ? { label: t('Disable'), hint: t('keeps the configuration'), run: () => change(job, 'PUT', { enabled: '0' }) } : { label: t('Enable'), run: () => change(job, 'PUT', { enabled: '1' }) },
    { label: t('Remove'), hint: t('existing backups are kept'), danger: true, run: () => change(job, 'DELETE') },
  ];
</script>

<div class="head">
  <h1>{jobs.data && guests.length ? (missing.length ? n(missing.length, '{n} guest is not covered by a backup job', '{n} guests are not covered by a backup job') : t('All guests are covered by a backup job')) : t('Backup')}</h1>
  <div class="actions">{#if may('Sys.Modify')}<button class="button" onclick={() => open(AddJob, { guests: guests.filter(guest => !guest.template), resources })}><Icon shape="add" />{t('Add a job')}</button>{/if}</div>
</div>
{#if missing.length}<p>{#each missing.slice(0, 20) as guest, index (guest.id)}{#if index},&ensp;{/if}<a href="#/guest/{guest.vmid}">{guest.name}</a>{/each}</p>{/if}
<Awaited of={jobs} rows={4} />
{#if jobs.data?.length === 0}<p class="empty">{t('No backup jobs yet. A job backs up guests on a schedule, for example every night.')}</p>{/if}
{#if jobs.data?.length}
  <table class="table">
    <thead><tr><th>{t('Schedule')}</th><th>{t('Guests')}</th><th>{t('Storage')}</th><th>{t('Retention')}</th><th>{t('Next run')}</th><th><span class="unseen">{t('Actions')}</span></th></tr></thead>
    <tbody>
      {#each jobs.data as job (job.id)}
        <tr class:dim={!job.enabled}>
          <td class="name">{job.schedule ?? ''}{#if job.comment}<br /><span class="dim">{job.comment}</span>{/if}</td>
          <td>{whom(job)}</td>
          <td data-label={t('to')}>{job.storage ?? 'local'}</td>
          <td class="dim" data-label={t('retention:')}>{job['prune-backups'] ? kept(job['prune-backups']) : t('storage default')}</td>
          <td class="num" data-label={t('next:')}>{job.enabled && job['next-run'] ? moment(job['next-run']) : t('disabled')}</td>
          <td class="right act">{#if may('Sys.Modify')}<Menu label={t('Actions')} about={job.id} quiet choices={choices(job)} />{/if}</td>
        </tr>
      {/each}
    </tbody>
  </table>
{/if}
