<script lang="ts">
  import type { Guest } from '../guests/guests';
  import SettingList from '../guests/settings/SettingList.svelte';
  import { t } from '../ui/words';
  import { optionsOf } from './options';

  const { guest }: { guest: Guest } = $props();
</script>

<SettingList {guest} title={t('Options')} kinds={optionsOf} />
