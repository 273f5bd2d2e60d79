<script lang="ts">
  // Selects HA guests by their service ids.
  import type { Guest } from '../guests/guests';
  import { t } from '../ui/words';

  let { legend, guests, chosen = $bindable() }: { legend: string; guests: Guest[]; chosen: string[] } = $props();
</script>

<fieldset class="field">
  <legend>{legend}</legend>
  {#each guests as guest (guest.id)}<label class="check"><input type="checkbox" bind:group={chosen} value="vm:{guest.vmid}" /> <span>{guest.name} <span class="dim num">{guest.vmid}</span></span></label>{:else}<p class="dim">{t('No guests are managed by HA yet.')}</p>{/each}
</fieldset>
