<script lang="ts">
  import { lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import type { HaResource } from './rules';

  const { resource, name, close }: { resource: HaResource; name: string; close: () => void } = $props();

  // svelte-ignore state_referenced_locally
  const { state: had, max_restart: restarts = 1, max_relocate: moves = 1, comment: said = '' } = resource;
  let wanted = $state(had);
  let restart = $state(String(restarts));
  let relocate = $state(String(moves));
  let comment = $state(said);

  async function change() {
    const gone: Record<string, string> = said && !comment ? { delete: 'comment' } : {};
    await call('PUT', `/cluster/ha/resources/${resource.sid}`, { state: wanted, max_restart: restart, max_relocate: relocate, ...(comment ? { comment } : gone) });
    lookAgain(/ha|resources/);
  }
</script>

<Dialog title={t('HA settings of {name}', { name })} action={t('Save')} run={change} {close}>
  <Field name="state" label={t('Requested state')} bind:value={wanted} options={[{ value: 'started', label: t('started') }, { value: 'stopped', label: t('stopped') }, { value: 'ignored', label: t('ignored: not managed by HA') }, { value: 'disabled', label: t('disabled: stopped, clears the error state') }]} />
  <div class="pair even">
    <Field name="max_restart" label={t('Max. restart')} type="number" bind:value={restart} />
    <Field name="max_relocate" label={t('Max. relocate')} type="number" bind:value={relocate} />
  </div>
  <Field name="comment" label={t('Comment')} bind:value={comment} />
</Dialog>
