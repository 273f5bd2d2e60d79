<script lang="ts">
  // The menu of all actions on a guest.
  import Menu from '../ui/Menu.svelte';
  import { t } from '../ui/words';
  import { every, label } from './actions';
  import type { Guest } from './guests';

  const { guest }: { guest: Guest } = $props();
  const choices = $derived(every(guest));
</script>

{#if choices.length}<Menu label={t('Actions')} about={label(guest)} {choices} />{/if}
