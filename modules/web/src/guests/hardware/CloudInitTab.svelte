<script lang="ts">
  // What a VM reads from its cloud-init drive.
  import { live } from '../../api/live.svelte';
  import { call, may, mayOn } from '../../api/session.svelte';
  import { confirm } from '../../frame/dialogs.svelte';
  import Icon from '../../ui/Icon.svelte';
  import { t } from '../../ui/words';
  import { refresh } from '../change/change';
  import { label, pathOf, type Guest } from '../guests';
  import { hasCloudInit, labelOf } from '../hardware';
  import { mayChange } from '../settings/editing';
  import { configsIn, type PendingRow } from '../settings/kinds';
  import SettingList from '../settings/SettingList.svelte';
  import { addSmallDisk, cloudInitKey } from './additions';
  import { cloudInitKinds } from './cloudInit';
  import { cloudInitDrive } from './devices';

  const { guest }: { guest: Guest } = $props();

  const drive = live<PendingRow[]>(() => `${pathOf(guest)}/cloudinit`, 10);
  const outdated = $derived(configsIn(drive.data ?? []).pending);

  const regenerate = () =>
    confirm({
      title: t('Regenerate the cloud-init drive of {guest}', { guest: label(guest) }),
      text: t(
        'The drive is overwritten with the current settings. The guest applies them at its next boot, and may then create new SSH host keys.',
      ),
      action: t('Regenerate'),
      run: () => call('PUT', `${pathOf(guest)}/cloudinit`).then(refresh),
    });
</script>

<SettingList {guest} title="Cloud-init" kinds={cloudInitKinds}>
  {#snippet end(config)}
    {#if !hasCloudInit(config)}
      {#if mayChange(guest, cloudInitDrive) && may('Datastore.AllocateSpace')}
        <button class="button is-main" onclick={() => addSmallDisk(guest, config, cloudInitKey(config), t('Cloud-init drive'))}>
          {t('Add a cloud-init drive…')}
        </button>
      {/if}
    {:else if !guest.template && mayOn(`/vms/${guest.vmid}`, 'VM.Config.Cloudinit')}
      <button class="button" onclick={regenerate}>{t('Regenerate image…')}</button>
    {/if}
  {/snippet}
  {#snippet children(config)}
    {#if !hasCloudInit(config)}
      <p><Icon shape="warn" tone="warn" /> {t('These settings have no effect, because the guest has no cloud-init drive.')}</p>
    {:else if outdated.length}
      <p>
        <span class="badge is-warn">{t('Pending')}</span>
        {t('Not on the drive until it is regenerated or the guest starts: {settings}', { settings: outdated.map(labelOf).join(', ') })}
      </p>
    {/if}
  {/snippet}
</SettingList>

<style>
  p {
    padding-block: var(--s-2);
  }
</style>
