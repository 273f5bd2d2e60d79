<script lang="ts">
  // Adds or edits a realm sync job.
  import type { RealmSyncJob } from '../../api/answers';
  import { edits, filled, flag } from '../../api/edit';
  import { call } from '../../api/session.svelte';
  import ScheduleField from '../../backup/ScheduleField.svelte';
  import Check from '../../ui/Check.svelte';
  import Dialog from '../../ui/Dialog.svelte';
  import Field from '../../ui/Field.svelte';
  import { t } from '../../ui/words';
  import { named, saved } from '../access';
  import { required } from '../form';
  import { syncOf, syncValues, type Settings } from './realms';
  import SyncFields from './SyncFields.svelte';

  /** `stored` are the settings of the job's realm, whose defaults the job may rely on. */
  const { realms, job, stored = {}, close }: { realms: string[]; job?: RealmSyncJob; stored?: Settings; close: () => void } = $props();

  // svelte-ignore state_referenced_locally
  const form = $state({
    id: job?.id ?? '',
    realm: realms[0],
    schedule: job?.schedule ?? '02:00',
    enabled: job?.enabled !== 0,
    comment: job?.comment ?? '',
    sync: syncOf(stored, job),
  });

  const values = () => ({ schedule: form.schedule, enabled: flag(form.enabled), comment: form.comment, ...syncValues(form.sync) });
  const before = values();

  async function save() {
    const path = `/cluster/jobs/realm-sync/${encodeURIComponent(required('id', form.id))}`;
    required('schedule', form.schedule);
    await saved(job ? call('PUT', path, edits(before, values())) : call('POST', path, filled({ realm: form.realm, ...values() })));
  }
</script>

<Dialog
  title={job ? t('Edit the sync job {job}', { job: job.id }) : t('Add a sync job')}
  action={job ? t('Save') : t('Add')}
  run={save}
  {close}
>
  {#if !job}
    <div class="pair even">
      <Field name="id" label={t('Name')} bind:value={form.id} placeholder="nightly" />
      <Field name="realm" label={t('Realm')} bind:value={form.realm} options={named(realms)} />
    </div>
  {/if}
  <ScheduleField bind:value={form.schedule} known={['02:00', 'hourly', '*/30', 'mon..fri 06:00']} />
  <SyncFields bind:sync={form.sync} />
  <Field name="comment" label={t('Comment')} bind:value={form.comment} />
  <Check name="enabled" label={t('Enabled')} bind:checked={form.enabled} />
</Dialog>
