<script lang="ts">
  // A container's memory, processors, volumes and devices.
  import type { Guest } from '../guests/guests';
  import SettingList from '../guests/settings/SettingList.svelte';
  import Menu from '../ui/Menu.svelte';
  import { t } from '../ui/words';
  import { additions, RESOURCES } from './resources';

  const { guest }: { guest: Guest } = $props();
</script>

<SettingList {guest} title={t('Resources')} kinds={RESOURCES}>
  {#snippet end(config)}
    {const choices = $derived(additions(guest, config))}
    {#if choices.length}<Menu main label={t('Add')} about={t('Resources')} {choices} />{/if}
  {/snippet}
</SettingList>
