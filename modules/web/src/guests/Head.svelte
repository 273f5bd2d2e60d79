<script lang="ts">
  // A guest's name, status and actions: common ones as buttons, the others in a menu.
  import GuestIcon from './GuestIcon.svelte';
  import Icon from '../ui/Icon.svelte';
  import Menu from '../ui/Menu.svelte';
  import { duration } from '../ui/units';
  import { t } from '../ui/words';
  import { further, migration } from './actions';
  import Badges from './Badges.svelte';
  import { isUnknown, sign, type Guest } from './guests';
  import { mayUse } from './operations';
  import Power from './Power.svelte';

  /** `offline`: the guest's node is. */
  const { guest, offline }: { guest: Guest; offline: boolean } = $props();

  const how = $derived(sign(guest));
  const [move] = $derived(migration(guest));
  const choices = $derived(further(guest));
  const primary = $derived(guest.template ? choices.find(choice => choice.label === t('Clone…')) : undefined);
  const more = $derived(choices.filter(choice => choice !== primary));
</script>

<div class="head">
  <GuestIcon {guest} />
  <h1>{guest.name} <span class="dim num id">{guest.vmid}</span></h1>
  <span class="dim">
    {#if offline}
      {t('status unknown: {node} is offline', { node: guest.node })}
    {:else if isUnknown(guest)}
      {t('status unknown: {node} is not reporting', { node: guest.node })}
    {:else if how.shape === 'run' && guest.uptime}
      {t('{state} on {node}, uptime {time}', { state: how.word, node: guest.node, time: duration(guest.uptime) })}
    {:else}
      {t('{state} on {node}', { state: how.word, node: guest.node })}
    {/if}
  </span>
  {#if guest.type === 'lxc'}<span class="badge">{t('Container')}</span>{/if}
  <Badges {guest} />
  <div class="actions">
    {#if primary}<button class="button is-main" aria-haspopup="dialog" onclick={primary.run}>{primary.label}</button>{/if}
    {#if !guest.template && !offline && mayUse(guest, 'VM.Console')}<a class="button" data-key="c" href="#/guest/{guest.vmid}/console">
        <Icon shape="screen" />{t('Console')}
      </a>{/if}
    {#if move}<button class="button" data-key="m" title={move.hint} aria-haspopup="dialog" onclick={move.run}>
        <Icon shape="move" />{t('Migrate')}
      </button>{/if}
    <Power {guest} />
    {#if more.length}<Menu label={t('More')} about={guest.name} choices={more} />{/if}
  </div>
</div>

<style>
  .id {
    font-weight: 400;
  }
</style>
