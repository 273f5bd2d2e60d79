<script lang="ts">
  // A guest's name, status and actions: common ones as buttons, all in a menu.
  import { may } from '../api/session.svelte';
  import Icon from '../ui/Icon.svelte';
  import Menu from '../ui/Menu.svelte';
  import { duration } from '../ui/units';
  import { t } from '../ui/words';
  import { further, migration, power } from './actions';
  import Badges from './Badges.svelte';
  import { sign, type Guest } from './guests';

  const { guest }: { guest: Guest } = $props();

  const how = $derived(sign(guest));
  const [first, ...others] = $derived(power(guest));
  const [move] = $derived(migration(guest));
  const rest = $derived([...others, ...further(guest)]);
</script>

<div class="head">
  <Icon shape={how.shape} tone={how.tone} word={how.word} />
  <h1>{guest.name} <span class="dim">{guest.vmid}</span></h1>
  <span class="dim">
    {#if guest.status === 'unknown'}
      {t('status unknown: {node} is not reporting', { node: guest.node })}
    {:else if guest.status === 'running' && guest.uptime}
      {t('{state} on {node}, uptime {time}', { state: how.word, node: guest.node, time: duration(guest.uptime) })}
    {:else}
      {t('{state} on {node}', { state: how.word, node: guest.node })}
    {/if}
  </span>
  <Badges {guest} />
  <div class="actions">
    {#if guest.type === 'qemu' && !guest.template && may('VM.Console')}<a class="button" data-key="c" href="#/console/{guest.vmid}">{t('Console')}</a>{/if}
    {#if first}<button class="button" data-key="s" class:is-main={guest.status === 'stopped'} title={first.hint} onclick={first.run}>{first.label}</button>{/if}
    {#if move}<button class="button" data-key="m" title={move.hint} aria-haspopup="dialog" onclick={move.run}>{move.label}</button>{/if}
    {#if rest.length}<Menu label={t('More')} about={guest.name} choices={rest} />{/if}
  </div>
</div>
