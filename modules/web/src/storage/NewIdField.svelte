<script lang="ts">
  // The ID of a new guest, which starts as the next free one.
  import { call } from '../api/session.svelte';
  import type { Guest } from '../guests/guests';
  import { freeId, idFlaw } from '../guests/names';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';

  let { guests, value = $bindable() }: { guests: Guest[]; value: string } = $props();

  // Guests that the user cannot see have IDs too.
  const numbered = call<string | number>('GET', '/cluster/nextid')
    .catch(() => freeId(guests))
    .then(next => (value ||= String(next)));

  /** A form can be submitted before the ID is shown. */
  export const ready = () => numbered;
</script>

<Field name="vmid" label={t('ID')} type="number" bind:value check={id => idFlaw(id, guests)} />
