<script lang="ts">
  import type { ResourcePool } from '../../api/answers';
  import { live, type Answer } from '../../api/live.svelte';
  import { call, may } from '../../api/session.svelte';
  import { confirm, open } from '../../frame/dialogs.svelte';
  import { guestsIn, type Resource } from '../../guests/guests';
  import type { Column } from '../../ui/columns';
  import TableSection from '../../ui/TableSection.svelte';
  import { t } from '../../ui/words';
  import { REFRESH_SECONDS, saved } from '../access';
  import AddMembers from './AddMembers.svelte';
  import EditPool from './EditPool.svelte';
  import { mayAllocate, poolAddress } from './pools';

  const { resources }: { resources: Answer<Resource[]> } = $props();

  const pools = live<ResourcePool[]>(() => '/pools', REFRESH_SECONDS);
  const guests = $derived(guestsIn(resources.data));

  const columns: Column<ResourcePool>[] = [
    { id: 'poolid', label: t('Pool'), text: pool => pool.poolid },
    {
      id: 'guests',
      label: t('Guests'),
      text: pool => (resources.data ? String(guests.filter(guest => guest.pool === pool.poolid).length) : ''),
    },
    { id: 'comment', label: t('Comment'), text: pool => pool.comment ?? '' },
  ];

  const remove = ({ poolid }: ResourcePool) =>
    confirm({
      title: t('Remove the pool {pool}', { pool: poolid }),
      text: t('The pool and the permissions on it are deleted. Only a pool without members and nested pools can be removed.'),
      action: t('Remove'),
      run: () => saved(call('DELETE', '/pools', { poolid })),
    });

  const actions = (pool: ResourcePool) =>
    mayAllocate(pool.poolid)
      ? [
          { label: t('Edit…'), run: () => open(EditPool, { pool }) },
          { label: t('Add members…'), run: () => open(AddMembers, { poolid: pool.poolid, resources }) },
          { label: t('Remove…'), danger: true, run: () => remove(pool) },
        ]
      : [];
</script>

{#snippet poolid(pool: ResourcePool)}<a href={poolAddress(pool.poolid)}><b>{pool.poolid}</b></a>{/snippet}

<TableSection
  name="pools"
  title={t('Pools')}
  of={pools}
  rows={pools.data}
  key={pool => pool.poolid}
  {columns}
  cells={{ poolid }}
  {actions}
  empty={t('No pools. A pool groups guests and storages, so that one permission covers them all.')}
  buttons={may('Pool.Allocate') ? [{ label: t('Add a pool'), run: () => open(EditPool, {}) }] : []}
/>
