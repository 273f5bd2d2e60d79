<script lang="ts">
  // Adds or edits a pool.
  import type { ResourcePool } from '../../api/answers';
  import { filled } from '../../api/edit';
  import { call } from '../../api/session.svelte';
  import Dialog from '../../ui/Dialog.svelte';
  import Field from '../../ui/Field.svelte';
  import { t } from '../../ui/words';
  import { saved } from '../access';
  import { required } from '../form';
  import { changePool } from './pools';

  const { pool, close }: { pool?: ResourcePool; close: () => void } = $props();

  let poolid = $state('');
  // svelte-ignore state_referenced_locally
  let comment = $state(pool?.comment ?? '');

  const save = async () =>
    pool ? changePool(pool.poolid, { comment }) : saved(call('POST', '/pools', filled({ poolid: required('poolid', poolid), comment })));
</script>

<Dialog
  title={pool ? t('Edit the pool {pool}', { pool: pool.poolid }) : t('Add a pool')}
  action={pool ? t('Save') : t('Add')}
  run={save}
  {close}
>
  {#if !pool}<Field name="poolid" label={t('Name')} bind:value={poolid} hint={t('shop/test is a pool within the pool shop.')} />{/if}
  <Field name="comment" label={t('Comment')} bind:value={comment} />
</Dialog>
