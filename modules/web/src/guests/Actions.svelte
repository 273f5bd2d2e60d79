<script lang="ts">
  // All that can be done to a guest, in one menu.
  import Menu from '../ui/Menu.svelte';
  import { t } from '../ui/words';
  import { every, label } from './actions';
  import type { Guest } from './guests';

  const { guest }: { guest: Guest } = $props();
  const choices = $derived(every(guest));
</script>

{#if choices.length}<Menu label={t('Actions')} about={label(guest)} {choices} />{/if}
