<script lang="ts">
  // The pool of a new guest. It is hidden when the user may create guests in no pool.
  import type { ResourcePool } from '../api/answers';
  import { UNRESTRICTED } from '../api/permissions';
  import { call, ownPermissions } from '../api/session.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import { poolChoice } from './allowed';

  /** `preferred` is the pool of the guest that is copied. */
  const { vmid, preferred }: { vmid: string; preferred?: string } = $props();

  let permissions = $state.raw(UNRESTRICTED);
  let visible = $state.raw<string[]>([]);
  let chosen = $state('');

  const loaded = Promise.all([ownPermissions(), call<ResourcePool[]>('GET', '/pools').catch(() => [])]).then(([own, pools]) => {
    permissions = own;
    visible = pools.map(each => each.poolid);
  });

  const choice = $derived(poolChoice(permissions, visible, vmid, chosen, preferred));
  const options = $derived([
    ...(choice.required ? [] : [{ value: '', label: t('none') }]),
    ...choice.pools.map(pool => ({ value: pool, label: pool })),
  ]);

  /** The API's parameter. It waits for the pools, since a form can be submitted before they are shown. */
  export async function parameter(): Promise<Record<string, string>> {
    await loaded;
    return choice.pool ? { pool: choice.pool } : {};
  }
</script>

{#if choice.pools.length > 0}
  <Field
    name="pool"
    label={t('Pool')}
    bind:value={() => choice.pool, pool => (chosen = pool)}
    {options}
    hint={choice.required ? t('You can only create guests in a pool.') : undefined}
  />
{/if}
