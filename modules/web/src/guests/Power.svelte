<script lang="ts">
  // A guest's most likely power action, with the others in a menu beside it.
  import Icon from '../ui/Icon.svelte';
  import Menu from '../ui/Menu.svelte';
  import { t } from '../ui/words';
  import type { Guest } from './guests';
  import { power } from './power';

  const { guest }: { guest: Guest } = $props();

  const [first, ...others] = $derived(power(guest));
</script>

{#if first}
  <span class="split">
    <button class={['button', { 'is-main': guest.status === 'stopped' }]} data-key="s" title={first.hint} onclick={first.run}>
      <Icon shape="power" />{first.label}
    </button>
    {#if others.length}<Menu label={t('Power actions')} bare choices={others} />{/if}
  </span>
{/if}

<style>
  .split {
    display: inline-flex;
  }
  .split > .button:not(:only-child) {
    border-start-end-radius: 0;
    border-end-end-radius: 0;
  }
  .split.split > :global([popovertarget]) {
    flex: none;
    margin-inline-start: -1px;
    padding-inline: var(--s-2);
    border-start-start-radius: 0;
    border-end-start-radius: 0;
  }
  @media (max-width: 719px) {
    .split {
      flex: 1 1 40%;
    }
    .split.split > :global([popovertarget]) {
      inline-size: var(--control);
    }
  }
</style>
