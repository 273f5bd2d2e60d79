<script lang="ts">
  // A guest's name, tags and pool.
  import type { ResourcePool } from '../api/answers';
  import { live, lookAgain } from '../api/live.svelte';
  import { call, may, mayOn } from '../api/session.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import { configure, retag, splitTags } from './configure';
  import { guestsIn, label, tagsOf, type Guest, type Resource } from './guests';
  import { nameFlaw } from './names';
  import { mayUse } from './operations';

  const { guest, close }: { guest: Guest; close: () => void } = $props();

  // svelte-ignore state_referenced_locally
  const before = { vms: String(guest.vmid), name: guest.name, tags: tagsOf(guest), pool: guest.pool ?? '' };
  let name = $state(before.name);
  let tags = $state(before.tags.join(' '));
  let pool = $state(before.pool);

  const mayManage = (poolid: string) => mayOn(`/pool/${poolid}`, 'Pool.Allocate');
  const nameKey = $derived(guest.type === 'lxc' ? 'hostname' : 'name');
  const movable = $derived(
    (before.pool ? mayManage(before.pool) : may('Pool.Allocate')) && (mayUse(guest, 'VM.Allocate') || mayUse(guest, 'Permissions.Modify')),
  );

  const resources = live<Resource[]>(() => '/cluster/resources', 3);
  const pools = live<ResourcePool[]>(() => (movable ? '/pools' : ''), 30);
  const known = $derived([...new Set(guestsIn(resources.data).flatMap(tagsOf))].sort());
  const offered = $derived(
    [...new Set([before.pool, ...(pools.data ?? []).map(each => each.poolid).filter(mayManage)])].filter(Boolean).sort(),
  );

  async function save() {
    const wanted = splitTags(tags);
    const [added, removed] = [wanted.filter(tag => !before.tags.includes(tag)), before.tags.filter(tag => !wanted.includes(tag))];
    await configure(guest, config => ({
      ...(name === before.name ? {} : { [nameKey]: name }),
      ...(added.length || removed.length ? { tags: retag(config, added, removed) } : {}),
    }));
    if (pool !== before.pool) {
      await call('PUT', '/pools', {
        vms: before.vms,
        ...(pool ? { poolid: pool, 'allow-move': '1' } : { poolid: before.pool, delete: '1' }),
      });
      lookAgain(/resources/);
    }
  }
</script>

<Dialog title={t('Name, tags and pool of {guest}', { guest: label(guest) })} action={t('Save')} run={save} {close}>
  {#if guest.type === 'qemu' || mayUse(guest, 'VM.Config.Network')}
    <Field name={nameKey} label={guest.type === 'lxc' ? t('Host name') : t('Name')} bind:value={name} check={nameFlaw} />
  {/if}
  <Field
    name="tags"
    label={t('Tags')}
    bind:value={tags}
    {known}
    placeholder="prod db"
    hint={t('Separated by spaces. You can search by tag and group the tree by tag.')}
  />
  {#if movable}
    <Field
      name="poolid"
      also={['vms']}
      label={t('Pool')}
      bind:value={pool}
      options={[{ value: '', label: t('none') }, ...offered.map(each => ({ value: each, label: each }))]}
      warning={pools.error?.message}
      hint={t('Groups guests for permissions and backups. You can create pools under Access.')}
    />
  {/if}
</Dialog>
