<script lang="ts">
  // Says whether a firewall filters, and offers to put its rules into effect.
  import type { Answer } from '../api/live.svelte';
  import { call, mayOn } from '../api/session.svelte';
  import { confirm } from '../frame/dialogs.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import Icon from '../ui/Icon.svelte';
  import { t } from '../ui/words';
  import { guarded } from './changes';
  import type { Effect } from './effect';

  interface Properties {
    of: Answer<unknown>;
    effect: Effect | undefined;
    /** The upgraded cluster waits for enforcement. */
    waits: boolean;
    /** The node whose firewall is stopped. */
    stopped?: string;
  }

  const { of, effect, waits, stopped }: Properties = $props();

  const SHAPES = { ok: 'shield', off: 'none', warn: 'warn' } as const;

  const enforce = () =>
    confirm({
      title: t('Enforce the firewall of the cluster'),
      text: t('All nodes and guests begin to drop what their rules and policies forbid. Simulate shows the effect beforehand.'),
      action: t('Enforce'),
      run: () => guarded(force => call('POST', '/cluster/firewall/enforce', force)),
    });

  const start = (node: string) =>
    confirm({
      title: t('Start the firewall of {node}', { node }),
      text: t('The node and its guests begin to drop what their rules and policies forbid.'),
      action: t('Start'),
      run: () => guarded(force => call('POST', `/nodes/${node}/firewall/start`, force)),
    });
</script>

<div>
  <Awaited {of} rows={1} />
  {#if effect}
    <div class={['notice', { 'is-calm': effect.tone !== 'warn' }]} role="status">
      <span class={effect.tone}><Icon shape={SHAPES[effect.tone]} /></span>
      <h2>{effect.title}</h2>
      <div class="text">
        {#each effect.reasons as reason, index (index)}<p>{reason}</p>{/each}
        {#if waits && mayOn('/', 'Sys.Modify')}
          <button class="button" onclick={enforce}>{t('Enforce…')}</button>
        {:else if stopped && mayOn(`/nodes/${stopped}`, 'Sys.Modify')}
          <button class="button" onclick={() => start(stopped)}>{t('Start the firewall…')}</button>
        {/if}
      </div>
    </div>
  {/if}
</div>

<style>
  .is-calm {
    border-color: var(--line);
    background: var(--surface);
  }
  .is-calm :global(.icon) {
    color: inherit;
  }
  span {
    display: grid;
  }
  button {
    margin-block-start: var(--s-2);
  }
</style>
