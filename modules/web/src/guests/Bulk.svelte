<script lang="ts">
  // One action on many guests, with a result for each.
  import { onDestroy } from 'svelte';
  import { SvelteMap } from 'svelte/reactivity';
  import { ApiError } from '../api/request';
  import Confirm from '../ui/Confirm.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import Icon from '../ui/Icon.svelte';
  import { n, t } from '../ui/words';
  import { eachOf, failureOf, type Kind } from './bulk';
  import { splitTags } from './configure';
  import { tagsOf, type Guest } from './guests';

  const { guests, kind, close }: { guests: Guest[]; kind: Kind; close: () => void } = $props();

  const results = new SvelteMap<string, 'running' | 'done' | Error>();
  let tags = $state('');
  let left = false;
  onDestroy(() => (left = true));

  const obstacle = (guest: Guest) => (kind.allowed(guest) ? kind.obstacle(guest) : t('no permission'));
  const remaining = $derived(guests.filter(guest => !obstacle(guest) && results.get(guest.id) !== 'done'));
  const title = $derived(n(guests.length, '{action}: {n} guest', '{action}: {n} guests', { action: kind.label() }));
  const action = $derived(remaining.length ? kind.label() : '');

  async function run() {
    // The work goes on after the dialog is closed, when its properties are gone.
    const [work, chosen, wanted] = [kind, remaining, splitTags(tags)];
    if (work.tags && wanted.length === 0) {
      throw new ApiError(0, '', { tags: t('Enter at least one tag.') });
    }
    const failures: [Guest, Error][] = [];
    await eachOf(chosen, async guest => {
      results.set(guest.id, 'running');
      try {
        await work.run(guest, wanted);
        results.set(guest.id, 'done');
      } catch (error) {
        results.set(guest.id, error as Error);
        failures.push([guest, error as Error]);
      }
    });
    if (failures.length) {
      throw failureOf(failures, !left);
    }
    return false;
  }
</script>

{#snippet body()}
  {#if kind.tags}<Field
      name="tags"
      label={t('Tags')}
      bind:value={tags}
      known={[...new Set(guests.flatMap(tagsOf))]}
      placeholder="prod db"
    />{/if}
  <ul class="lines">
    {#each guests as guest (guest.id)}
      {const why = $derived(obstacle(guest))}
      {const result = $derived(results.get(guest.id))}
      <li class={{ dim: why }}>
        {#if result === 'running'}<Icon shape="busy" tone="busy" word={t('running')} />{:else if result === 'done'}<Icon
            shape="ok"
            tone="ok"
            word={t('done')}
          />{:else if result}<Icon shape="warn" tone="bad" word={t('failed')} />{/if}
        {guest.name} <span class="dim num">{guest.vmid}</span>
        {#if result instanceof Error}<p class="bad">{result.message}</p>{:else if why}({t('skipped: {why}', { why })}){/if}
      </li>
    {/each}
  </ul>
{/snippet}

{#if kind.danger}
  <Confirm {title} text={kind.tells()} {action} lasting {run} {close}>{@render body()}</Confirm>
{:else}
  <Dialog {title} {action} lasting ownProgress {run} {close}>
    <p>{kind.tells()}</p>
    {@render body()}
  </Dialog>
{/if}

<style>
  li {
    overflow-wrap: anywhere;
  }
</style>
