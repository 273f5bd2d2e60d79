<script lang="ts">
  // A screen for a VM or a box for a container, with the guest's state in its corner.
  import Icon from '../ui/Icon.svelte';
  import { t } from '../ui/words';
  import { sign, type Guest } from './guests';

  const { guest }: { guest: Guest } = $props();
</script>

<span class="object">
  <Icon {...sign(guest)} />{#if guest.type === 'lxc'}<Icon shape="container" word={t('container')} />{:else}<Icon shape="screen" />{/if}
</span>

<style>
  .object {
    position: relative;
    display: inline-flex;
    flex: none;
    padding-inline-end: 0.45em;
    vertical-align: -3px;
    font-size: var(--object-size, 16px);
    color: var(--text-2);
  }
  .object > :global(.icon:first-child) {
    position: absolute;
    inset: auto 0 -0.2em auto;
    inline-size: 0.8em;
    block-size: 0.8em;
    border-radius: 50%;
    background: var(--surface);
    stroke-width: 2;
  }
  .object > :global(.icon:last-child) {
    inline-size: 1em;
    block-size: 1em;
  }
</style>
