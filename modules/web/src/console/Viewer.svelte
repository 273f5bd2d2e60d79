<script lang="ts">
  // A console: connects, shows errors, and reconnects.
  import type { Component, Snippet } from 'svelte';
  import { lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import Icon from '../ui/Icon.svelte';
  import { t } from '../ui/words';
  import type { Connection } from './connection';
  import type { Proxy } from './protocol';

  interface Properties {
    /** Whose console it is. */
    title?: Snippet;
    /** Additional buttons. */
    choices?: Snippet;
    /** Of the guest or node, below /api2/json; none while it is unknown. */
    path?: string;
    /** A terminal instead of a graphical screen. */
    serial: boolean;
    runs: boolean;
    /** The guest is being migrated: a console that ends waits for the new node. */
    moving?: boolean;
    /** Shown instead of the console while the guest is not running. */
    off: Snippet;
  }

  const { title, choices, path, serial, runs, moving, off }: Properties = $props();

  type Shown = Component<{ path: string; proxy: Proxy } & Connection, { type: (text: string) => void; keys?: () => void }>;

  /** These are large, so they are loaded on demand. */
  const KINDS = { vncproxy: () => import('./Screen.svelte'), termproxy: () => import('./Terminal.svelte') };

  /** A migrating guest is briefly unreachable. */
  const AGAIN_MS = 1500;

  let opened = $state.raw<{ component: Shown; proxy: Proxy; path: string; serial: boolean }>();
  let shown = $state<{ type: (text: string) => void; keys?: () => void }>();
  let how = $state<'waits' | 'connected' | 'ended'>('waits');
  let trouble = $state('');
  let frame: HTMLElement;
  let again = 0;
  /**
   * Only the latest attempt counts: the guest may have migrated, or the user may have switched
   * consoles.
   */
  let tries = 0;

  // The properties are read from rows that change with every poll; these change only with their values.
  const target = $derived((runs && path) || '');
  const asTerminal = $derived(serial);

  async function connect(where: string, terminal: boolean) {
    clearTimeout(again);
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

  // Reconnects when the guest starts or migrates, or the user switches consoles.
  $effect(() => {
    if (target) {
      connect(target, asTerminal);
    }
    return () => {
      clearTimeout(again);
      tries++;
      opened = undefined;
      how = 'waits';
    };
  });

  function reconnectSoon() {
    again = window.setTimeout(() => (moving ? reconnectSoon() : connect(target, asTerminal)), AGAIN_MS);
  }

  function ended(clean: boolean) {
    const was = how;
    how = 'ended';
    trouble = clean ? '' : t('The connection was lost.');
    if (was === 'connected' && target) {
      lookAgain(/resources|tasks/);
      reconnectSoon();
    }
  }

  /** What is typed beside the console is meant for it, and never a shortcut. */
  function keep(event: KeyboardEvent) {
    const elsewhere = (event.target as Element).closest('input, select, textarea, canvas, dialog, [popover]');
    if (/^\S$/.test(event.key) && !event.ctrlKey && !event.metaKey && !event.altKey && !elsewhere) {
      event.stopPropagation();
      if (how === 'connected') {
        event.preventDefault();
        shown?.type(event.key);
      }
    }
  }

  async function paste() {
    const text = await navigator.clipboard.readText().catch(() => prompt(t('Text to type')) ?? '');
    shown?.type(text);
  }
</script>

<svelte:document onkeydown={keep} />

<div class="head">
  {@render title?.()}
  <span class="dim" role="status">{!runs || how === 'ended' ? '' : how === 'waits' ? t('connecting…') : t('connected')}</span>
  <div class="actions">
    {@render choices?.()}
    {#if runs}
      {#if !serial}<button class="button" disabled={how !== 'connected'} onclick={() => shown?.keys?.()}>Ctrl+Alt+Del</button>{/if}
      <button class="button" disabled={how !== 'connected'} onclick={paste}>{t('Paste as keystrokes')}</button>
      {#if document.fullscreenEnabled}<button class="button" onclick={() => frame.requestFullscreen()}>{t('Full screen')}</button>{/if}
    {/if}
  </div>
</div>
<div class="console" bind:this={frame}>
  {#if !runs}
    {@render off()}
  {:else if how === 'ended'}
    <p class="empty">
      <span>
        <Icon shape="warn" tone="warn" />
        {moving ? t('The console reconnects after the migration.') : trouble || t('The console was closed.')}
      </span><button class="button" onclick={() => path && connect(path, serial)}>{t('Reconnect')}</button>
    </p>
  {/if}
  {#if opened && runs && how !== 'ended'}
    {const { component: Shown } = $derived(opened)}
    {#key opened}<Shown bind:this={shown} path={opened.path} proxy={opened.proxy} connected={() => (how = 'connected')} {ended} />{/key}
  {/if}
</div>
