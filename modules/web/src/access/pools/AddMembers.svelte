<script lang="ts">
  // Adds guests and storages to a pool. A guest leaves the pool that it was in.
  import type { ResourcePool } from '../../api/answers';
  import { filled } from '../../api/edit';
  import { live, type Answer } from '../../api/live.svelte';
  import { find, guestsIn, storagesIn, type Guest, type Resource } from '../../guests/guests';
  import Awaited from '../../ui/Awaited.svelte';
  import Checks from '../../ui/Checks.svelte';
  import Dialog from '../../ui/Dialog.svelte';
  import Field from '../../ui/Field.svelte';
  import { n, t } from '../../ui/words';
  import { named, REFRESH_SECONDS } from '../access';
  import { mayPermit } from '../rights';
  import { changePool, distinct, idOf, mayAllocate, membersOf, nameOf, pathOfMember, type Member } from './pools';

  const { poolid, resources, close }: { poolid: string; resources: Answer<Resource[]>; close: () => void } = $props();

  const found = live<ResourcePool[]>(() => `/pools?poolid=${encodeURIComponent(poolid)}`, REFRESH_SECONDS);

  let wanted = $state('');
  let vms = $state<string[]>([]);
  let storages = $state<string[]>([]);

  const members = $derived(new Set(membersOf(found.data?.[0]).map(pathOfMember)));
  const mayAdd = (member: Member) => !members.has(pathOfMember(member)) && mayPermit(pathOfMember(member));
  const guests = $derived(guestsIn(resources.data).filter(guest => mayAdd(guest) && (!guest.pool || mayAllocate(guest.pool))));
  const matching = $derived(new Set(find(guests, wanted)));
  const shown = $derived(guests.filter(guest => matching.has(guest) || vms.includes(idOf(guest))));
  const stores = $derived(distinct(storagesIn(resources.data)).filter(mayAdd));
  const moved = $derived(guests.filter(guest => guest.pool && vms.includes(idOf(guest))).length);

  const option = (guest: Guest) => ({
    value: idOf(guest),
    label: guest.pool ? t('{guest}, in the pool {pool}', { guest: nameOf(guest), pool: guest.pool }) : nameOf(guest),
  });

  async function add() {
    if (vms.length + storages.length === 0) {
      throw new Error(t('Select at least one guest or storage.'));
    }
    await changePool(poolid, filled({ vms: vms.join(','), storage: storages.join(','), 'allow-move': moved ? '1' : '' }));
  }
</script>

<Dialog title={t('Add members to the pool {pool}', { pool: poolid })} action={t('Add')} wide run={add} {close}>
  <Awaited of={found} />
  {#if found.data}
    <Field name="find" label={t('Find guests')} bind:value={wanted} />
    <Checks
      name="vms"
      label={t('Guests')}
      options={shown.map(option)}
      bind:values={vms}
      hint={moved
        ? n(
            moved,
            '{n} guest leaves its current pool, and that pool’s permissions and backup jobs.',
            '{n} guests leave their current pools, and those pools’ permissions and backup jobs.',
          )
        : undefined}
    />
    {#if stores.length}<Checks name="storage" label={t('Storages')} options={named(stores.map(idOf))} bind:values={storages} />{/if}
  {/if}
</Dialog>
