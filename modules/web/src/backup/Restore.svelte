<script lang="ts">
  // Restores a backup as a new guest, or over its guest.
  import { filled } from '../api/edit';
  import { live, lookAgain } from '../api/live.svelte';
  import { ApiError } from '../api/request';
  import { call, may, mayOn } from '../api/session.svelte';
  import { tell } from '../frame/messages.svelte';
  import { ended } from '../guests/operations';
  import { guestsIn, label, storagesIn, type Guest, type Resource } from '../guests/guests';
  import { nameFlaw } from '../guests/names';
  import PoolField from '../guests/PoolField.svelte';
  import NewIdField from '../storage/NewIdField.svelte';
  import TargetField from '../storage/TargetField.svelte';
  import type { Stored } from '../storage/volumes';
  import Check from '../ui/Check.svelte';
  import Confirm from '../ui/Confirm.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import Icon from '../ui/Icon.svelte';
  import { say } from '../ui/messages';
  import { t } from '../ui/words';
  import { isBootable, typeOf } from './backups';

  /** `name` describes the backup; `over` is the guest to replace. */
  const given: { backup: Stored; name: string; resources: Resource[]; over?: Guest; close: () => void } = $props();
  // svelte-ignore state_referenced_locally
  const { backup, name: described, resources, over, close } = given;

  const container = typeOf(backup) === 'lxc';
  const guests = guestsIn(resources);
  const original = guests.find(guest => guest.vmid === backup.vmid);
  const nodes = backup.shared
    ? storagesIn(resources)
        .filter(row => row.storage === backup.storage && row.status === 'available')
        .map(row => row.node)
    : [backup.node];

  const config = live<string>(() => `/nodes/${backup.node}/vzdump/extractconfig?volume=${encodeURIComponent(backup.volid)}`, 3600);
  const saved = (option: string) => new RegExp(`^${option}: *(.*)$`, 'm').exec(config.data?.split(/^\[/m)[0] ?? '')?.[1] ?? '';
  const privileged = $derived(container && config.data !== undefined && saved('unprivileged') !== '1');

  let node = $state(over?.node ?? (original && nodes.includes(original.node) ? original.node : backup.node));
  let vmid = $state(over ? String(over.vmid) : '');
  let name = $state('');
  let unique = $state(!over);
  let unprivileged = $state(false);
  let bwlimit = $state('');
  let start = $state(false);
  let running = $state(false);
  let idField = $state<NewIdField>();
  let target = $state<TargetField>();
  let poolField = $state<PoolField>();

  const offers = (privilege: string) => (over ? mayOn(`/vms/${over.vmid}`, privilege) : may(privilege));

  /** A VM is restored with the name in its backup. */
  async function rename() {
    try {
      await call('PUT', `/nodes/${node}/qemu/${vmid}/config`, { name });
      await ended(start && !running ? await call<string>('POST', `/nodes/${node}/qemu/${vmid}/status/start`) : null);
    } catch (error) {
      tell({ title: t('VM {vmid} was restored, but could not be renamed or started', { vmid }), text: (error as Error).message });
    }
  }

  async function restore() {
    const [pool] = await Promise.all([poolField?.parameter(), idField?.ready()]);
    const flaw = name && nameFlaw(name);
    if (flaw) {
      throw new ApiError(0, '', { name: flaw.text });
    }
    const renamed = !container && name !== '';
    const on = (wanted: boolean) => (wanted ? '1' : '');
    const options = filled({
      vmid,
      storage: target?.storage() ?? '',
      force: on(Boolean(over)),
      unique: on(unique),
      bwlimit: bwlimit.trim(),
      start: on(start && !renamed && !running),
      'live-restore': on(running),
      ...pool,
    });
    const task = container
      ? await call<string>('POST', `/nodes/${node}/lxc`, {
          ...options,
          ostemplate: backup.volid,
          restore: '1',
          ...filled({ hostname: name, unprivileged: on(unprivileged) }),
        })
      : await call<string>('POST', `/nodes/${node}/qemu`, { ...options, archive: backup.volid });
    lookAgain(/tasks/);
    await ended(task);
    if (renamed) {
      await rename();
    }
    lookAgain();
    if (target) {
      location.hash = `#/guest/${vmid}`;
    }
  }
</script>

{#snippet fields()}
  {#if backup.verification?.state === 'failed'}<p class="failure">
      <Icon shape="warn" tone="bad" /><span>{t('This backup is damaged, so its restore will probably fail.')}</span>
    </p>{/if}
  {#if backup.suspect}<p class="failure">
      <Icon shape="warn" tone="warn" /><span>{t('This backup is suspect: {why}', { why: say(backup, 'suspect') })}</span>
    </p>{/if}
  <div class={{ pair: !over }}>
    {#if offers(container ? 'VM.Config.Network' : 'VM.Config.Options')}
      <Field
        name="name"
        also={['hostname']}
        label={container ? t('Hostname') : t('Name')}
        bind:value={name}
        placeholder={saved(container ? 'hostname' : 'name')}
        check={text => (text ? nameFlaw(text) : undefined)}
        hint={container || !name ? undefined : t('It is set after the restore: keep the console open until then.')}
      />
    {/if}
    {#if !over}<NewIdField bind:this={idField} {guests} bind:value={vmid} />{/if}
  </div>
  {#if !over}<Field
      name="node"
      label={t('Node')}
      bind:value={node}
      options={nodes.map(value => ({ value, label: value }))}
      hint={backup.shared ? undefined : t('Only this node can read the backup.')}
    />{/if}
  <TargetField
    bind:this={target}
    {node}
    content={container ? 'rootdir' : 'images'}
    none={container ? t('Default') : t('As in the backup')}
    preferred={container ? saved('rootfs').split(':')[0] : ''}
  />
  {#if !over}<PoolField bind:this={poolField} {vmid} preferred={original?.pool} />{/if}
  <Field name="bwlimit" label={t('Bandwidth limit, KiB/s')} type="number" bind:value={bwlimit} placeholder={t('Default')} />
  <Check name="unique" label={t('Unique MAC addresses')} hint={t('Needed if the copy runs beside the original.')} bind:checked={unique} />
  {#if privileged}<Check
      name="unprivileged"
      label={t('Convert to an unprivileged container')}
      hint={t('Only root@pam may restore it as a privileged one.')}
      bind:checked={unprivileged}
    />{/if}
  {#if offers('VM.PowerMgmt') && saved('template') !== '1'}
    {#if isBootable(backup)}<Check
        name="live-restore"
        label={t('Live restore')}
        hint={t('The VM starts at once, and runs while its disks are restored.')}
        bind:checked={running}
      />{/if}
    {#if !running}<Check name="start" label={t('Start after the restore')} bind:checked={start} />{/if}
  {/if}
{/snippet}

{#if over}
  <Confirm
    title={t('Restore over {guest}', { guest: label(over) })}
    text={t('Its disks and configuration are replaced by the backup {name}. All later changes and all its snapshots are lost.', {
      name: described,
    })}
    action={t('Restore')}
    typed={String(over.vmid)}
    lasting
    run={restore}
    {close}
  >
    {@render fields()}
  </Confirm>
{:else}
  <Dialog title={t('Restore the backup {name}', { name: described })} action={t('Restore')} lasting run={restore} {close}>
    {@render fields()}
  </Dialog>
{/if}
