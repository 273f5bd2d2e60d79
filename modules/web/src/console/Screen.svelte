<script lang="ts">
  // A guest's screen, keyboard and mouse.
  import RFB from '@novnc/novnc';
  import { onMount } from 'svelte';
  import type { Connection } from './connection';
  import { keystrokes, socketOf, type Proxy } from './protocol';

  const { path, proxy, connected, ended }: { path: string; proxy: Proxy } & Connection = $props();

  /** QEMU passes on one key event in this time, and drops what overflows its queue. */
  const KEY_EVENT_MS = 10;

  let typing = Promise.resolve();
  let box: HTMLElement;
  let rfb: RFB;

  export const keys = () => rfb.sendCtrlAltDel();

  /** Pastes text by typing it, because a guest has no clipboard before its OS runs. */
  export function type(text: string) {
    typing = typing.then(async () => {
      for (const character of text.replaceAll('\r\n', '\n')) {
        const events = keystrokes(character);
        events.forEach(([key, down]) => rfb.sendKey(key, null, down));
        await new Promise(done => setTimeout(done, events.length * KEY_EVENT_MS));
      }
    });
    rfb.focus();
  }

  onMount(() => {
    let left = false;
    rfb = new RFB(box, socketOf(path, proxy), { credentials: { password: proxy.password ?? proxy.ticket }, wsProtocols: ['binary'] });
    rfb.scaleViewport = true;
    rfb.background = 'transparent';
    rfb.addEventListener('connect', () => {
      connected();
      rfb.focus();
    });
    rfb.addEventListener('disconnect', event => {
      if (!left) {
        left = true;
        ended((event as CustomEvent<{ clean: boolean }>).detail.clean);
      }
    });
    return () => {
      if (!left) {
        left = true;
        rfb.disconnect();
      }
    };
  });
</script>

<div class="screen" bind:this={box}></div>
