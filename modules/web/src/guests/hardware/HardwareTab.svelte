<script lang="ts">
  // A VM's devices.
  import Menu from '../../ui/Menu.svelte';
  import { t } from '../../ui/words';
  import type { Guest } from '../guests';
  import SettingList from '../settings/SettingList.svelte';
  import { additions } from './additions';
  import { DEVICES } from './devices';

  const { guest }: { guest: Guest } = $props();
</script>

<SettingList {guest} title={t('Hardware')} kinds={DEVICES}>
  {#snippet end(config)}
    {const choices = $derived(additions(guest, config))}
    {#if choices.length}<Menu main label={t('Add')} about={t('Hardware')} {choices} />{/if}
  {/snippet}
</SettingList>
