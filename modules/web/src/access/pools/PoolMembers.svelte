<script lang="ts">
  // One pool: its guests and storages, and the permissions on it.
  import type { ResourcePool } from '../../api/answers';
  import { live, type Answer } from '../../api/live.svelte';
  import { confirm, open } from '../../frame/dialogs.svelte';
  import type { Resource } from '../../guests/guests';
  import type { Choice } from '../../ui/choice';
  import type { Column } from '../../ui/columns';
  import TableSection from '../../ui/TableSection.svelte';
  import { t } from '../../ui/words';
  import { REFRESH_SECONDS } from '../access';
  import PermissionsOn from '../PermissionsOn.svelte';
  import { mayPermit } from '../rights';
  import AddMembers from './AddMembers.svelte';
  import MoveMember from './MoveMember.svelte';
  import { changePool, distinct, idOf, mayAllocate, membersOf, nameOf, pathOfMember, type Member } from './pools';

  const { poolid, resources }: { poolid: string; resources: Answer<Resource[]> } = $props();

  const found = live<ResourcePool[]>(() => `/pools?poolid=${encodeURIComponent(poolid)}`, REFRESH_SECONDS);
  const pool = $derived(found.data?.[0]);

  const columns: Column<Member>[] = [
    { id: 'name', label: t('Name'), text: nameOf },
    { id: 'type', label: t('Type'), text: member => ({ qemu: t('VM'), lxc: t('Container'), storage: t('Storage') })[member.type] },
    { id: 'node', label: t('Node'), text: member => (member.type === 'storage' ? '' : member.node) },
  ];

  const remove = (member: Member) =>
    confirm({
      title: t('Remove {member} from the pool {pool}', { member: nameOf(member), pool: poolid }),
      text: t('No data is deleted. The pool’s permissions and backup jobs no longer apply to this member.'),
      action: t('Remove'),
      run: () => changePool(poolid, { [member.type === 'storage' ? 'storage' : 'vms']: idOf(member), delete: '1' }),
    });

  function actions(member: Member): Choice[] {
    const move =
      member.type === 'storage' ? [] : [{ label: t('Move to another pool…'), run: () => open(MoveMember, { poolid, guest: member }) }];
    return mayAllocate(poolid) && mayPermit(pathOfMember(member))
      ? [...move, { label: t('Remove from the pool…'), danger: true, run: () => remove(member) }]
      : [];
  }
</script>

{#snippet name(member: Member)}<a href="#/{member.type === 'storage' ? 'storage' : 'guest'}/{encodeURIComponent(idOf(member))}">
    {nameOf(member)}
  </a>{/snippet}

<TableSection
  name="pool-members"
  title={t('Members of the pool {pool}', { pool: poolid })}
  of={found}
  rows={distinct(membersOf(pool))}
  key={pathOfMember}
  {columns}
  cells={{ name }}
  {actions}
  empty={t('This pool has no members that you can see.')}
  buttons={pool !== undefined && mayAllocate(poolid)
    ? [{ label: t('Add members'), run: () => open(AddMembers, { poolid, resources }) }]
    : []}
>
  {#if pool?.comment}<p class="dim comment">{pool.comment}</p>{/if}
</TableSection>
{#if pool && mayPermit(`/pool/${poolid}`)}<PermissionsOn path="/pool/{poolid}" />{/if}

<style>
  .comment {
    padding-block: var(--s-2);
    overflow-wrap: anywhere;
  }
</style>
