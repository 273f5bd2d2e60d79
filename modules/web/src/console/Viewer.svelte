<script lang="ts">
  // A console: connects, says why it does not, and connects again.
  import type { Component, Snippet } from 'svelte';
  import { call } from '../api/session.svelte';
  import Icon from '../ui/Icon.svelte';
  import { t } from '../ui/words';
  import type { Connection } from './connection';
  import type { Proxy } from './protocol';

  interface Properties {
    /** Whose console it is. */
    title: Snippet;
    /** Beside the buttons that all have. */
    choices?: Snippet;
    /** Of the guest or node, below /api2/json; none while it is unknown. */
    path?: string;
    /** Text instead of a screen. */
    serial: boolean;
    runs: boolean;
    /** Stands in the place of the console of what does not run. */
    off: Snippet;
  }

  const { title, choices, path, serial, runs, off }: Properties = $props();

  type Shown = Component<{ path: string; proxy: Proxy } & Connection, { type: (text: string) => void; keys?: () => void }>;

  /** Large, so loaded when they are wanted. */
  const KINDS = { vncproxy: () => import('./Screen.svelte'), termproxy: () => import('./Terminal.svelte') };

  /** A guest that moves is away for a moment. */
  const AGAIN_MS = 1500;

  let opened = $state.raw<{ component: Shown; proxy: Proxy; path: string; serial: boolean }>();
  let shown = $state<{ type: (text: string) => void; keys?: () => void }>();
  let how = $state<'waits' | 'connected' | 'ended'>('waits');
  let trouble = $state('');
  let frame: HTMLElement;
  let again = 0;
  /** Only the last one counts: the guest may have moved since another began, or the other console be wanted. */
  let tries = 0;

  async function connect(where: string, terminal: boolean) {
    how = 'waits';
    trouble = '';
    opened = undefined;
    const mine = ++tries;
    const kind = terminal ? 'termproxy' : 'vncproxy';
    try {
      const [proxy, module] = await Promise.all([
        call<Proxy>('POST', `${where}/${kind}`, terminal ? {} : { websocket: '1' }),
        KINDS[kind](),
      ]);
      if (mine === tries) {
        opened = { component: module.default as unknown as Shown, proxy, path: where, serial: terminal };
      }
    } catch (error) {
      if (mine === tries) {
        how = 'ended';
        trouble = (error as Error).message;
      }
    }
  }

  // Anew when the guest is started, moves to another node, or the other console is wanted.
  $effect(() => {
    if (path && runs) {
      connect(path, serial);
    }
    return () => clearTimeout(again);
  });

  function ended(clean: boolean) {
    const was = how;
    how = 'ended';
    trouble = clean ? '' : t('The connection broke off.');
    if (was === 'connected' && path && runs) {
      const where = path;
      again = window.setTimeout(() => connect(where, serial), AGAIN_MS);
    }
  }

  async function paste() {
    const text = await navigator.clipboard.readText().catch(() => prompt(t('Text to type')) ?? '');
    shown?.type(text);
  }
</script>

<div class="head">
  {@render title()}
  <span class="dim" role="status">{how === 'connected' ? '' : how === 'waits' && runs ? t('connecting…') : ''}</span>
  <div class="actions">
    {@render choices?.()}
    {#if !serial}<button class="button" disabled={how !== 'connected'} onclick={() => shown?.keys?.()}>Ctrl+Alt+Del</button>{/if}
    <button class="button" disabled={how !== 'connected'} onclick={paste}>{t('Type the clipboard')}</button>
    <button class="button" onclick={() => frame.requestFullscreen()}>{t('Full screen')}</button>
  </div>
</div>
<div class="console" bind:this={frame}>
  {#if !runs}
    {@render off()}
  {:else if how === 'ended'}
    <p class="empty"><span><Icon shape="warn" tone="warn" /> {trouble || t('The console was closed.')}</span><button class="button" onclick={() => path && connect(path, serial)}>{t('Connect again')}</button></p>
  {/if}
  {#if opened && runs && how !== 'ended'}
    {@const { component: Shown } = opened}
    {#key opened}<Shown bind:this={shown} path={opened.path} proxy={opened.proxy} connected={() => (how = 'connected')} {ended} />{/key}
  {/if}
</div>
