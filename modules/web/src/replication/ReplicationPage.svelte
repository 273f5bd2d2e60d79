<script lang="ts">
  // Replicated guests and the age of their replicas.
  import { live, liveEach, lookAgain, type Answer } from '../api/live.svelte';
  import { call, may } from '../api/session.svelte';
  import { open } from '../frame/dialogs.svelte';
  import { attempt } from '../frame/messages.svelte';
  import { guestsIn, onlineIn, type Resource } from '../guests/guests';
  import Awaited from '../ui/Awaited.svelte';
  import Icon from '../ui/Icon.svelte';
  import Menu from '../ui/Menu.svelte';
  import { duration, moment } from '../ui/units';
  import { n, t } from '../ui/words';
  import AddReplication from './AddReplication.svelte';
  import { health, type Job, type State } from './jobs';

  const { resources }: { resources: Answer<Resource[]> } = $props();

  const jobs = live<Job[]>(() => '/cluster/replication', 15);
  const online = $derived(onlineIn(resources.data).map(node => node.node));
  const told = liveEach<State[]>(() => online.map(node => `/nodes/${node}/replication`), 10);
  const states = $derived(new Map(told.answers.flatMap(answer => answer.data ?? []).map(state => [state.id, state])));
  const guests = $derived(guestsIn(resources.data));
  const failing = $derived([...states.values()].filter(state => health({ ...state, pid: 0 }) !== 'ok').length);
  const mayChange = may('VM.Replicate');

  const change = (job: Job, what: () => Promise<unknown>) =>
    attempt(t('Could not change the replication job {job}', { job: job.id }), async () => {
      await what();
      lookAgain(/replication/);
    });

  const choices = (job: Job, home: string | undefined) => [
    ...(home ? [{ label: t('Sync now'), run: () => change(job, () => call('POST', `/nodes/${home}/replication/${job.id}/schedule_now`)) }] : []),
    job.disable
      ? { label: t('Enable'), run: () => change(job, () => call('PUT', `/cluster/replication/${job.id}`, { disable: '0' })) }
      : { label: t('Disable'), hint: t('the replica is kept, but no longer updated'), run: () => change(job, () => call('PUT', `/cluster/replication/${job.id}`, { disable: '1' })) },
    { label: t('Remove'), hint: t('including the replica'), danger: true, run: () => change(job, () => call('DELETE', `/cluster/replication/${job.id}`)) },
  ];
</script>

<div class="head">
  <h1>{failing ? n(failing, '{n} replication job needs attention', '{n} replication jobs need attention') : jobs.data?.length ? t('All replicas are in sync') : t('Replication')}</h1>
  <div class="actions">{#if mayChange}<button class="button" onclick={() => open(AddReplication, { guests: guests.filter(guest => !guest.template && guest.type === 'qemu'), nodes: online, jobs: jobs.data ?? [] })}><Icon shape="add" />{t('Add a replication job')}</button>{/if}</div>
</div>
<Awaited of={jobs} rows={4} />
{#if jobs.data?.length === 0}<p class="empty">{t('No replication jobs. Replication lets a guest without shared storage fail over to another node.')}</p>{/if}
{#if jobs.data?.length}
  <table class="table">
    <thead><tr><th>{t('Guest')}</th><th>{t('Target')}</th><th>{t('Schedule')}</th><th>{t('Last sync')}</th><th>{t('Next sync')}</th><th><span class="unseen">{t('Actions')}</span></th></tr></thead>
    <tbody>
      {#each jobs.data as job (job.id)}
        {@const guest = guests.find(each => each.vmid === job.guest)}
        {@const state = states.get(job.id)}
        {@const tone = health(state)}
        <tr class:dim={job.disable}>
          <td><Icon shape={tone === 'bad' ? 'warn' : tone} {tone} word={{ busy: t('running'), bad: t('failed'), warn: t('no failover'), ok: t('in sync') }[tone]} /> <a class="name" href="#/guest/{job.guest}">{guest?.name ?? job.guest}</a> <span class="dim num">{job.guest}</span></td>
          <td data-label={t('to')}>{job.target}</td>
          <td>{job.schedule ?? '*/15'}{#if job.comment}<br /><span class="dim">{job.comment}</span>{/if}</td>
          <td class="num" class:wide={state?.error ?? state?.warning}>{state?.last_sync ? moment(state.last_sync) : t('none yet')}{#if state?.duration}<span class="dim">, {t('took {time}', { time: duration(state.duration) })}</span>{/if}{#if state?.error}<br /><span class="bad">{state.error}</span>{:else if state?.warning}<br /><span class="dim">{state.warning}</span>{/if}</td>
          <td class="num" data-label={t('next:')}>{job.disable ? t('disabled') : state?.next_sync ? moment(state.next_sync) : ''}</td>
          <td class="right act">{#if mayChange}<Menu label={t('Actions')} about={job.id} quiet choices={choices(job, guest?.node)} />{/if}</td>
        </tr>
      {/each}
    </tbody>
  </table>
{/if}
