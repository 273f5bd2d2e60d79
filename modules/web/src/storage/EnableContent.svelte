<script lang="ts">
  // Below an empty list of storages: enables the missing content type on a storage that supports it.
  import { live } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import type { Storage } from '../guests/storages';
  import { capital, t } from '../ui/words';
  import { changeStorage, mayDefine } from './actions';
  import { contentOf, wordsOf, type Definition } from './definitions';
  import { contentName, kindOf } from './kinds';

  /** `enabled` reads the list again. */
  const { node, content, enabled }: { node: string; content: string; enabled: () => Promise<unknown> } = $props();

  const storages = live<Storage[]>(() => (mayDefine() ? `/nodes/${node}/storage` : ''), 30);
  const capable = $derived(
    (storages.data ?? []).filter(
      each => each.enabled && each.active && kindOf(each.type).content.includes(content) && !wordsOf(each.content).includes(content),
    ),
  );

  let busy = $state(false);
  let trouble = $state('');

  async function enable(storage: string) {
    busy = true;
    trouble = '';
    try {
      const definition = await call<Definition>('GET', `/storage/${encodeURIComponent(storage)}`);
      await changeStorage(definition, { content: [...contentOf(definition).filter(each => each !== content), content].join(',') });
      await enabled();
    } catch (error) {
      trouble = capital((error as Error).message);
    }
    busy = false;
  }
</script>

{#if !mayDefine()}
  <p class="dim">{t('Ask an administrator for access to a storage with the content type {content}.', { content: contentName(content) })}</p>
{/if}
{#each capable as { storage } (storage)}
  <p>
    <button type="button" class="button" disabled={busy} onclick={() => enable(storage)}>
      {t('Enable {content} on {storage}', { content: contentName(content), storage })}
    </button>
  </p>
{/each}
{#if trouble}<p class="bad" role="alert">{trouble}</p>{/if}
