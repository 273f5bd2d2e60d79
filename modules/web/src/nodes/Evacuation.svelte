<script lang="ts">
  // The progress of a node in maintenance mode, and what holds it up.
  import type { RemainingGuest } from '../api/answers';
  import type { Answer } from '../api/live.svelte';
  import { guestsIn, type Resource } from '../guests/guests';
  import Icon from '../ui/Icon.svelte';
  import { list, n, t } from '../ui/words';
  import LeftGuests from './LeftGuests.svelte';
  import { vmidOf } from './maintenance';

  const { node, left, resources }: { node: string; left: RemainingGuest[]; resources: Answer<Resource[]> } = $props();

  const staying = $derived(left.filter(guest => guest.stays));
  const guests = $derived(guestsIn(resources.data));
  const leaving = $derived(
    left.filter(guest => !guest.stays).map(each => guests.find(guest => guest.vmid === vmidOf(each))?.name ?? each.sid),
  );
</script>

{#if staying.length}
  <section class="notice">
    <Icon shape="warn" word={t('needs attention')} />
    <h2>{n(staying.length, '{n} guest does not leave {node} by itself', '{n} guests do not leave {node} by themselves', { node })}</h2>
    <div class="text"><LeftGuests left={staying} {resources} /></div>
  </section>
{/if}
{#if leaving.length}
  <p role="status">
    <Icon shape="busy" tone="busy" />
    {n(
      leaving.length,
      'Entering maintenance mode: {n} guest is still leaving ({names}).',
      'Entering maintenance mode: {n} guests are still leaving ({names}).',
      { names: list(leaving) },
    )}
  </p>
{:else if !staying.length}
  <p role="status"><Icon shape="ok" tone="ok" /> {t('{node} is in maintenance mode and runs no guests.', { node })}</p>
{/if}
