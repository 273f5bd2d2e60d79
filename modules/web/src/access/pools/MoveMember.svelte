<script lang="ts">
  import type { ResourcePool } from '../../api/answers';
  import { live } from '../../api/live.svelte';
  import type { Guest } from '../../guests/guests';
  import Awaited from '../../ui/Awaited.svelte';
  import Dialog from '../../ui/Dialog.svelte';
  import Field from '../../ui/Field.svelte';
  import { t } from '../../ui/words';
  import { named, REFRESH_SECONDS } from '../access';
  import { changePool, idOf, mayAllocate, nameOf } from './pools';
  import { needed } from '../../ui/choices.svelte';

  const { poolid, guest, close }: { poolid: string; guest: Guest; close: () => void } = $props();

  const pools = needed(live<ResourcePool[]>(() => '/pools', REFRESH_SECONDS));
  const others = $derived((pools.data ?? []).map(pool => pool.poolid).filter(other => other !== poolid && mayAllocate(other)));

  let chosen = $state('');
  const target = $derived(chosen || others[0]);
</script>

<Dialog
  title={t('Move {guest} to another pool', { guest: nameOf(guest) })}
  action={target ? t('Move') : undefined}
  run={() => changePool(target, { vms: idOf(guest), 'allow-move': '1' })}
  {close}
>
  <Awaited of={pools} rows={1} />
  {#if target}
    <Field
      name="poolid"
      label={t('Pool')}
      bind:value={() => target, value => (chosen = value)}
      options={named(others)}
      hint={t('Its permissions and backup jobs replace those of the pool {pool}.', { pool: poolid })}
    />
  {:else if pools.data}
    <p>{t('There is no other pool that you can change.')}</p>
  {/if}
</Dialog>
