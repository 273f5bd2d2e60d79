<script lang="ts">
  import { lookAgain, type Answer } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import type { Guest, Resource } from '../guests/guests';
  import { placesIn } from '../storage/storages';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { moment } from '../ui/units';
  import { t } from '../ui/words';

  const { guests, resources, close }: { guests: Guest[]; resources: Answer<Resource[]>; close: () => void } = $props();

  const SCHEDULES = ['02:00', 'mon..fri 22:30', 'sat 03:00', 'hourly'];

  // svelte-ignore state_referenced_locally
  const storages = placesIn(resources.data).filter(place => place.content.includes('backup'));
  let schedule = $state(SCHEDULES[0]);
  let storage = $state((storages.find(place => place.shared) ?? storages[0])?.name ?? '');
  let all = $state(true);
  let chosen = $state<string[]>([]);
  let daily = $state('7');
  let next = $state('');

  $effect(() => {
    call<{ timestamp: number }[]>('GET', '/cluster/jobs/schedule-analyze', { schedule, iterations: '1' }).then(
      times => (next = times[0] ? moment(times[0].timestamp) : ''),
      () => (next = ''),
    );
  });

  async function add() {
    await call('POST', '/cluster/backup', { schedule, storage, compress: 'zstd', ...(all ? { all: '1' } : { vmid: chosen.join(',') }), ...(daily ? { 'prune-backups': `keep-daily=${daily}` } : {}) });
    lookAgain(/backup/);
  }
</script>

<Dialog title={t('Add a backup job')} action={t('Add')} run={add} {close}>
  <div class="pair even">
    <Field name="schedule" label={t('Schedule')} bind:value={schedule} known={SCHEDULES} hint={next && t('next: {time}', { time: next })} />
    <Field name="storage" label={t('Storage')} bind:value={storage} options={storages.map(place => ({ value: place.name, label: place.name }))} />
  </div>
  <Field name="prune-backups" label={t('Daily backups to keep')} type="number" bind:value={daily} placeholder={t('storage default')} />
  <label class="check"><input type="checkbox" bind:checked={all} /> {t('All guests, including future ones')}</label>
  {#if !all}
    <div class="field">{#each guests as guest (guest.id)}<label class="check"><input type="checkbox" bind:group={chosen} value={String(guest.vmid)} /> <span>{guest.name} <span class="dim num">{guest.vmid}</span></span></label>{/each}</div>
  {/if}
</Dialog>
