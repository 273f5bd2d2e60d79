<script lang="ts">
  // Adds a backup job, or edits one.
  import type { ResourcePool } from '../api/answers';
  import { filled, flag, isOn, type Values } from '../api/edit';
  import { live, lookAgain } from '../api/live.svelte';
  import { ApiError } from '../api/request';
  import { call, isRoot } from '../api/session.svelte';
  import { guestsIn, nodesIn, type Resource } from '../guests/guests';
  import Folded from '../ui/Folded.svelte';
  import { datastoreNodes, watchReadOnly } from '../storage/datastore/readOnly';
  import { placesIn } from '../storage/storages';
  import { DATASTORE } from '../storage/volumes';
  import Check from '../ui/Check.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field, { type Option } from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import BootTestField from './BootTestField.svelte';
  import FullReadField from './FullReadField.svelte';
  import GuestChoice from './GuestChoice.svelte';
  import {
    compressions,
    formats,
    isEnabled,
    jobEdits,
    modeHint,
    modes,
    nameOf,
    retentionOf,
    scheduleOf,
    selectionOf,
    selectionValues,
    text,
    type Job,
  } from './jobs';
  import { retentionText } from './retention';
  import RetentionFields from './RetentionFields.svelte';
  import ScheduleField from './ScheduleField.svelte';
  import { storageOption, storageWarnings } from './targets';

  const given: { resources: Resource[]; job?: Job; close: () => void } = $props();
  // svelte-ignore state_referenced_locally
  const { resources, job, close } = given;

  const SCHEDULES = ['02:00', 'mon..fri 22:30', 'sat 03:00', 'hourly', 'monthly'];
  const TEXTS = [
    'comment',
    'node',
    'storage',
    'mode',
    'compress',
    'archive-format',
    'bwlimit',
    'boot-test',
    'full-read',
    'cluster-config',
    'notification-mode',
    'mailto',
    'mailnotification',
  ];

  const guests = guestsIn(resources);
  const storages = placesIn(resources).filter(place => place.content.includes('backup'));
  const isReadOnly = watchReadOnly(() => datastoreNodes(resources));
  const writable = $derived(storages.filter(place => !isReadOnly(place.name)));
  const pools = live<ResourcePool[]>(() => '/pools', 60);

  function usualStorage(): string {
    const active = writable.filter(place => place.fullest.status === 'available');
    return (active.find(place => place.shared) ?? active[0])?.name ?? '';
  }

  const fresh = {
    schedule: SCHEDULES[0],
    storage: usualStorage(),
    mode: 'snapshot',
    compress: 'zstd',
    'cluster-config': isRoot() ? '1' : '',
  };
  const form = $state<Values>({
    ...Object.fromEntries(TEXTS.map(option => [option, text(job, option)])),
    'notes-template': text(job, 'notes-template'),
    'prune-backups': job ? retentionOf(job) : '',
    ...(job ? { schedule: scheduleOf(job) } : fresh),
  });
  const selection = $state(selectionOf(job));
  let enabled = $state(!job || isEnabled(job));
  let kept = $state(isOn(job?.protected));

  const values = (): Values => ({
    ...Object.fromEntries(Object.entries(form).map(([option, value]) => [option, value.trim()])),
    ...selectionValues(selection),
    enabled: flag(enabled),
    protected: kept ? '1' : '',
  });
  const before = values();

  // The nodes answer after the dialog has opened.
  $effect(() => {
    if (!job && isReadOnly(form.storage)) {
      form.storage = usualStorage();
    }
  });

  const named = (names: string[]): Option[] => names.map(value => ({ value, label: value }));
  /** With the stored value, and the choice of leaving the option out. */
  const offer = (option: string, options: Option[], none = t('Default')): Option[] => [
    { value: '', label: none },
    ...options,
    ...named([before[option]].filter(value => job && value && !options.some(each => each.value === value))),
  ];

  const byMail = $derived(
    form['notification-mode'] === 'legacy-sendmail' || (form['notification-mode'] !== 'notification-system' && before.mailto !== ''),
  );
  const target = $derived(storages.find(place => place.name === form.storage));
  const datastore = $derived(target?.type === DATASTORE);

  /** The options that the chosen storage has no use for are removed, unless the job had that storage before. */
  function applicable(): Values {
    const unused = datastore ? ['compress', 'archive-format'] : ['boot-test', 'full-read', 'cluster-config'];
    return job && form.storage === before.storage ? values() : { ...values(), ...Object.fromEntries(unused.map(option => [option, ''])) };
  }

  async function save() {
    if (selection.mode === 'selected' && selection.selected.length === 0) {
      throw new ApiError(0, '', { vmid: t('Select at least one guest.') });
    }
    if (selection.mode === 'pool' && !selection.pool) {
      throw new ApiError(0, '', { pool: t('This field is required.') });
    }
    if (!form.schedule.trim()) {
      throw new ApiError(0, '', { schedule: t('This field is required.') });
    }
    const changes = job && jobEdits(job, before, applicable());
    if (!job) {
      await call('POST', '/cluster/backup', filled(applicable()));
    } else if (changes && Object.keys(changes).length) {
      await call('PUT', `/cluster/backup/${encodeURIComponent(job.id)}`, changes);
    }
    lookAgain(/backup|health/);
  }
</script>

<Dialog
  title={job ? t('Edit the backup job {job}', { job: nameOf(job) }) : t('Add a backup job')}
  action={job ? t('Save') : t('Add')}
  wide
  run={save}
  {close}
>
  <div class="pair even">
    <ScheduleField bind:value={form.schedule} known={SCHEDULES} />
    <Field
      name="storage"
      label={t('Storage')}
      bind:value={form.storage}
      options={offer('storage', writable.map(storageOption), text(job, 'dumpdir') || undefined)}
      warning={isReadOnly(form.storage, form.node)
        ? t('This datastore is read-only: choose another storage.')
        : target && storageWarnings(target, selection, form.node, resources).join(' ')}
    />
  </div>
  <div class="pair even">
    <Field
      name="all"
      label={t('Selection')}
      bind:value={selection.mode}
      options={[
        { value: 'all', label: t('All guests, including future ones') },
        { value: 'selected', label: t('Selected guests') },
        { value: 'pool', label: t('The guests of a pool') },
        ...((datastore && isOn(form['cluster-config'])) || selection.mode === 'none'
          ? [{ value: 'none', label: t('Only the cluster configuration') }]
          : []),
      ]}
    />
    <Field
      name="node"
      label={t('Node')}
      bind:value={form.node}
      options={offer('node', named(nodesIn(resources).map(each => each.node)), t('All'))}
    />
  </div>
  {#if selection.mode === 'selected'}
    <GuestChoice name="vmid" label={t('Included guests')} {guests} bind:values={selection.selected} />
  {:else if selection.mode !== 'none'}
    {#if selection.mode === 'pool'}<Field
        name="pool"
        label={t('Pool')}
        bind:value={selection.pool}
        options={offer('pool', named(pools.data?.map(each => each.poolid) ?? []), '')}
        warning={pools.error?.message}
      />{/if}
    <Folded title={t('Exclusions ({n})', { n: selection.excluded.length })}>
      <GuestChoice name="exclude" label={t('Excluded guests')} {guests} bind:values={selection.excluded} />
    </Folded>
  {/if}
  <div class="pair even">
    <Field name="mode" label={t('Mode')} bind:value={form.mode} options={offer('mode', modes())} hint={form.mode && modeHint(form.mode)} />
    {#if !datastore}
      <Field name="compress" label={t('Compression')} bind:value={form.compress} options={offer('compress', compressions())} />
    {:else if isRoot()}
      <Field
        name="cluster-config"
        label={t('Cluster configuration')}
        bind:value={form['cluster-config']}
        options={offer(
          'cluster-config',
          [
            { value: '1', label: t('Always back it up') },
            { value: '0', label: t('Never back it up') },
          ],
          t('If the datastore is encrypted'),
        ).filter(option => job !== undefined || option.value !== '')}
        hint={t('It is needed to rebuild a lost cluster. Its secrets are included only with encryption.')}
      />
    {/if}
  </div>
  {#if datastore}<BootTestField bind:checked={() => isOn(form['boot-test']), on => (form['boot-test'] = on ? '1' : '')} />{/if}
  {#if datastore}<FullReadField bind:checked={() => isOn(form['full-read']), on => (form['full-read'] = on ? '1' : '')} />{/if}
  <Field name="comment" label={t('Comment')} bind:value={form.comment} />
  <Check name="enabled" label={t('Enabled')} bind:checked={enabled} />
  <Folded
    title={t('Backup retention: {rule}', { rule: form['prune-backups'] ? retentionText(form['prune-backups']) : t('storage default') })}
  >
    <RetentionFields bind:value={form['prune-backups']} empty={t('Without a rule, the storage’s retention applies.')} />
  </Folded>
  <Folded title={t('Notifications')}>
    <Field
      name="notification-mode"
      label={t('Send the result to')}
      bind:value={form['notification-mode']}
      options={offer('notification-mode', [
        { value: 'notification-system', label: t('The notification targets') },
        { value: 'legacy-sendmail', label: t('Email addresses') },
      ])}
      hint={t('By default the email addresses get it if there are any, and otherwise the notification targets.')}
    />
    {#if byMail}
      <div class="pair even">
        <Field name="mailto" label={t('Email addresses')} bind:value={form.mailto} />
        <Field
          name="mailnotification"
          label={t('Send email')}
          bind:value={form.mailnotification}
          options={offer('mailnotification', [
            { value: 'always', label: t('Always') },
            { value: 'failure', label: t('On failure only') },
          ])}
        />
      </div>
    {/if}
  </Folded>
  <Folded title={t('Advanced')}>
    <Field
      name="notes-template"
      label={t('Notes template')}
      bind:value={form['notes-template']}
      placeholder={'{{guestname}}'}
      hint={t('Variables: {names}', { names: '{{guestname}}, {{vmid}}, {{node}}, {{cluster}}' })}
    />
    <div class="pair even">
      {#if !datastore}
        <Field
          name="archive-format"
          label={t('Archive format of VMs')}
          bind:value={form['archive-format']}
          options={offer('archive-format', formats())}
        />
      {/if}
      <Field name="bwlimit" label={t('Bandwidth limit, KiB/s')} type="number" bind:value={form.bwlimit} placeholder={t('unlimited')} />
    </div>
    <Check
      name="protected"
      label={t('Protected')}
      hint={t('A protected backup is never pruned, and cannot be removed.')}
      bind:checked={kept}
    />
  </Folded>
</Dialog>
