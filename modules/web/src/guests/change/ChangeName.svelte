<script lang="ts">
  import { live, lookAgain } from '../../api/live.svelte';
  import { call, may } from '../../api/session.svelte';
  import Dialog from '../../ui/Dialog.svelte';
  import Field from '../../ui/Field.svelte';
  import { t } from '../../ui/words';
  import { label } from '../actions';
  import { guestsIn, tagsOf, type Guest, type Resource } from '../guests';
  import type { Config } from '../hardware';
  import { nameFlaw } from '../names';
  import { change } from './change';

  const { guest, close }: { guest: Guest; close: () => void } = $props();

  // svelte-ignore state_referenced_locally
  const { name: had, pool: was = '' } = guest;
  let name = $state(had);
  // svelte-ignore state_referenced_locally
  let tags = $state(tagsOf(guest).join(' '));
  let pool = $state(was);
  const resources = live<Resource[]>(() => '/cluster/resources', 3);
  const known = $derived([...new Set(guestsIn(resources.data).flatMap(tagsOf))].sort());

  const pools = $derived((resources.data ?? []).flatMap(row => (row.type === 'pool' ? [row.id.replace('/pool/', '')] : [])));

  async function save() {
    const config = await call<Config>('GET', `/nodes/${guest.node}/qemu/${guest.vmid}/config`);
    await change(guest, config, { name, tags: tags.split(/[\s,;]+/).filter(Boolean).join(';') });
    if (pool !== was) {
      if (pool && !pools.includes(pool)) {
        await call('POST', '/pools', { poolid: pool });
      }
      await call('PUT', '/pools', pool ? { poolid: pool, vms: String(guest.vmid), 'allow-move': '1' } : { poolid: was, vms: String(guest.vmid), delete: '1' });
      lookAgain(/resources/);
    }
  }
</script>

<Dialog title={t('Name, tags and pool of {guest}', { guest: label(guest) })} action={t('Save')} run={save} {close}>
  <Field name="name" label={t('Name')} bind:value={name} check={nameFlaw} />
  <Field name="tags" label={t('Tags')} bind:value={tags} {known} placeholder="prod db" hint={t('You can search by tag and group the tree by tag.')} />
  {#if may('Pool.Allocate')}<Field name="poolid" also={['vms']} label={t('Pool')} bind:value={pool} known={pools} hint={t('Groups guests for permissions and backups. A new name creates a pool.')} />{/if}
</Dialog>
