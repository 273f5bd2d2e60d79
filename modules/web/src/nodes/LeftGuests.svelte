<script lang="ts">
  // Guests that do not leave a node by themselves, each with the server's reason and its remedy.
  import type { RemainingGuest } from '../api/answers';
  import { lookAgain, type Answer } from '../api/live.svelte';
  import { mayOn } from '../api/session.svelte';
  import { close, openLazily } from '../frame/dialogs.svelte';
  import { ejectCds } from '../guests/configure';
  import { guestsIn, type Guest, type Resource } from '../guests/guests';
  import { say } from '../ui/messages';
  import { t } from '../ui/words';
  import { localCds, vmidOf } from './maintenance';

  const { left, resources }: { left: RemainingGuest[]; resources: Answer<Resource[]> } = $props();

  const guests = $derived(guestsIn(resources.data));
  const failures = $state<Record<string, string>>({});

  async function eject(guest: Guest, each: RemainingGuest) {
    failures[each.sid] = '';
    try {
      await ejectCds(guest, localCds(each));
      lookAgain(/ha|health|config/);
    } catch (error) {
      failures[each.sid] = (error as Error).message;
    }
  }
</script>

<ul class="lines">
  {#each left as each (each.sid)}
    {const vmid = $derived(vmidOf(each))}
    {const guest = $derived(guests.find(known => known.vmid === vmid))}
    <li>
      <span>
        <a class="name" href="#/guest/{vmid}" onclick={close}>{guest?.name ? `${guest.name} (${vmid})` : vmid}</a>
        {say(each, 'reason')}
        {#if failures[each.sid]}<span class="bad" role="alert">{failures[each.sid]}</span>{/if}
      </span>
      {#if guest && localCds(each).length}
        {#if mayOn(`/vms/${vmid}`, 'VM.Config.CDROM')}<button class="button" type="button" onclick={() => eject(guest, each)}>
            {t('Eject the CD')}
          </button>{/if}
      {:else if guest && mayOn(`/vms/${vmid}`, 'VM.Migrate')}
        <button class="button" type="button" onclick={() => openLazily(() => import('../guests/Migrate.svelte'), { guests: [guest] })}>
          {t('Migrate…')}
        </button>
      {/if}
    </li>
  {/each}
</ul>

<style>
  li {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: var(--s-3);
    overflow-wrap: anywhere;
  }
  .button {
    flex: none;
  }
  .bad {
    display: block;
  }
</style>
