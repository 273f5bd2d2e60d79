<script lang="ts">
  // One action on many guests, with a result for each.
  import { call } from '../api/session.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Icon from '../ui/Icon.svelte';
  import { n, t } from '../ui/words';
  import { ended } from './actions';
  import { eachOf, type Kind } from './bulk';
  import type { Guest } from './guests';

  const { guests, kind, close }: { guests: Guest[]; kind: Kind; close: () => void } = $props();

  type Result = 'runs' | 'done' | Error;

  let results = $state.raw(new Map<string, Result>());

  const able = $derived(guests.filter(guest => !kind.obstacle(guest)));

  const note = (guest: Guest, result: Result) => (results = new Map(results).set(guest.id, result));

  async function one(guest: Guest) {
    note(guest, 'runs');
    try {
      await ended(await call<string>('POST', `/nodes/${guest.node}/qemu/${guest.vmid}/${kind.what}`));
      note(guest, 'done');
    } catch (error) {
      note(guest, error as Error);
    }
  }

  async function run() {
    await eachOf(
      able.filter(guest => results.get(guest.id) !== 'done'),
      one,
    );
    const failed = able.filter(guest => results.get(guest.id) instanceof Error).length;
    if (failed) {
      throw new Error(n(failed, 'The action failed for {n} guest: see the reason next to it.', 'The action failed for {n} guests: see the reason next to each.'));
    }
  }
</script>

<Dialog title={n(guests.length, '{action}: {n} guest', '{action}: {n} guests', { action: kind.label() })} action={able.length ? kind.label() : undefined} danger={kind.danger} lasting {run} {close}>
  <p>{kind.tells()}</p>
  <ul class="lines">
    {#each guests as guest (guest.id)}
      {@const why = kind.obstacle(guest)}
      {@const result = results.get(guest.id)}
      <li class:dim={why && !result}>
        {#if result === 'runs'}<Icon shape="busy" tone="busy" word={t('running')} />{:else if result === 'done'}<Icon shape="ok" tone="ok" word={t('done')} />{:else if result}<Icon shape="warn" tone="bad" word={t('failed')} />{/if}
        {guest.name} <span class="dim num">{guest.vmid}</span>
        {#if result instanceof Error}<br /><span class="bad">{result.message}</span>{:else if why && !result}({t('skipped: {why}', { why })}){/if}
      </li>
    {/each}
  </ul>
</Dialog>
