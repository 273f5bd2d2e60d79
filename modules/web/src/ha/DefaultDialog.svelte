<script lang="ts">
  // Enables or disables HA by default for the cluster or a pool.
  import type { ResourcePool } from '../api/answers';
  import { filled } from '../api/edit';
  import { live } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import { changed, type HaDefault } from './ha';

  const { scopes, close }: { scopes: HaDefault['pools']; close: () => void } = $props();

  const pools = live<ResourcePool[]>(() => '/pools', 60);
  const names = $derived([...new Set([...scopes.map(scope => scope.pool), ...(pools.data ?? []).map(row => row.poolid)])]);

  let pool = $state('');
  let action = $state('enable');

  const settings = $derived([
    {
      value: 'enable',
      label: t('Enabled'),
      hint: t('Existing and future guests that can fail over are put under HA. HA restarts a guest that is shut down from inside.'),
    },
    { value: 'disable', label: t('Disabled'), hint: t('No more guests are added. Those that are under HA stay.') },
    ...(pool ? [{ value: 'inherit', label: t('Inherited'), hint: t('The pool follows its parent pool or the cluster.') }] : []),
  ]);

  async function save() {
    await call('POST', '/cluster/ha/quorate/default', filled({ action, pool }));
    changed();
  }
</script>

<Dialog title={t('HA by default')} action={t('Save')} run={save} {close}>
  <Field
    name="pool"
    label={t('Scope')}
    bind:value={pool}
    options={names.map(name => ({ value: name, label: name ? t('Pool {pool}', { pool: name }) : t('Whole cluster') }))}
  />
  <Field
    name="action"
    label={t('State')}
    bind:value={action}
    options={settings}
    hint={settings.find(setting => setting.value === action)?.hint}
  />
</Dialog>
