<script lang="ts">
  // Copies a datastore's new backups to another, which is then pruned.
  import { filled } from '../../api/edit';
  import { live, lookAgain } from '../../api/live.svelte';
  import { ApiError } from '../../api/request';
  import { call, mayOn } from '../../api/session.svelte';
  import { retentionText } from '../../backup/retention';
  import Check from '../../ui/Check.svelte';
  import Confirm from '../../ui/Confirm.svelte';
  import Field from '../../ui/Field.svelte';
  import { t } from '../../ui/words';
  import type { Definition } from '../definitions';
  import { DATASTORE, storagePath, type Location } from '../volumes';
  import { watchReadOnly } from './readOnly';

  const { place, usual, close }: { place: Location; usual: string; close: () => void } = $props();

  const definitions = live<Definition[]>(() => '/storage', 30);
  const isReadOnly = watchReadOnly(() => [place.node]);
  const others = $derived(
    definitions.data?.filter(
      ({ type, storage }) =>
        type === DATASTORE && storage !== place.storage && !isReadOnly(storage) && mayOn(`/storage/${storage}`, 'Datastore.Allocate'),
    ),
  );

  let chosen = $state('');
  let again = $state(false);
  const target = $derived(others?.find(each => each.storage === (chosen || usual)) ?? others?.[0]);

  async function run() {
    if (!target) {
      throw new ApiError(0, '', { target: t('Add a second datastore first.') });
    }
    await call('POST', `${storagePath(place)}/quorate/sync`, { target: target.storage, ...filled({ again: again ? '1' : '' }) });
    lookAgain(/tasks|datastore/);
  }
</script>

<Confirm
  title={t('Sync the datastore {storage}', { storage: place.storage })}
  text={t('New backups are copied. The target’s retention then removes older backups of the same guests there.')}
  action={t('Start the sync')}
  {run}
  {close}
>
  <Field
    name="target"
    label={t('Target')}
    bind:value={() => target?.storage ?? '', value => (chosen = value)}
    options={(others ?? []).map(({ storage }) => ({ value: storage, label: storage }))}
    hint={target && t('Backup retention: {rule}', { rule: retentionText(String(target['prune-backups'] ?? 'keep-all=1')) })}
    warning={others?.length === 0 ? t('Add a second datastore first.') : definitions.error?.message}
  />
  <Check name="again" label={t('Also copy the backups that were removed from the target')} bind:checked={again} />
</Confirm>
