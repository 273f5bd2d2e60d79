<script lang="ts">
  // A VM's options.
  import { t } from '../../ui/words';
  import type { Guest } from '../guests';
  import SettingList from '../settings/SettingList.svelte';
  import { VM_OPTIONS } from './options';

  const { guest }: { guest: Guest } = $props();
</script>

<SettingList {guest} title={t('Options')} kinds={VM_OPTIONS} />
