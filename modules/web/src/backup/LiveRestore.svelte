<script lang="ts">
  // A VM's unfinished live restore.
  import type { RestoreStatus } from '../api/answers';
  import { live, lookAgain } from '../api/live.svelte';
  import { call, mayOn } from '../api/session.svelte';
  import { confirm, openLazily } from '../frame/dialogs.svelte';
  import { label, pathOf, type Guest, type Resource } from '../guests/guests';
  import { ended } from '../guests/operations';
  import Awaited from '../ui/Awaited.svelte';
  import Icon from '../ui/Icon.svelte';
  import { say } from '../ui/messages';
  import { percent } from '../ui/units';
  import { capital, t } from '../ui/words';

  const { guest, resources }: { guest: Guest; resources: Resource[] } = $props();

  const status = live<RestoreStatus>(() => `${pathOf(guest)}/quorate/live-restore`, 3);

  const abort = () =>
    confirm({
      title: t('Abort the live restore of {guest}', { guest: label(guest) }),
      text: t('The unfinished disks are removed, with all that the VM has written since the restore began. The backup is kept.'),
      action: t('Abort the restore'),
      typed: String(guest.vmid),
      async run() {
        await ended(await call<string>('DELETE', `${pathOf(guest)}/quorate/live-restore`));
        lookAgain();
      },
    });
</script>

{#if !status.data}
  <Awaited of={status} rows={1} />
{:else if status.data.state !== 'none'}
  {const failed = $derived(status.data.state === 'failed')}
  {const done = $derived(percent(status.data.percent / 100))}
  <div class="notice">
    <Icon shape={failed ? 'warn' : 'busy'} />
    <h2>{failed ? t('The live restore has stopped at {done}', { done }) : t('Live restore: {done}', { done })}</h2>
    <div class="text">
      {#if status.data.error}<p>{capital(say(status.data, 'error'))}</p>{/if}
      <p>
        {t('Until it is complete, the VM needs the backup {volume}, and cannot be migrated or backed up. Its writes are kept.', {
          volume: status.data.archive ?? '',
        })}
      </p>
      <Awaited of={status} />
    </div>
    {#if mayOn(`/vms/${guest.vmid}`, 'VM.Allocate') || mayOn(`/vms/${guest.vmid}`, 'VM.Backup')}
      <div class="actions">
        <button
          class={['button', { 'is-main': failed }]}
          onclick={() => openLazily(() => import('./ResumeRestore.svelte'), { guest, resources })}
        >
          {t('Resume…')}
        </button>
        {#if guest.status === 'stopped'}<button class="button" onclick={abort}>{t('Abort…')}</button>{/if}
      </div>
    {/if}
  </div>
{/if}
