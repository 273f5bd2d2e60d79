<script lang="ts">
  // A menu's choices, next to their anchor.
  import { tick } from 'svelte';
  import type { Choice } from './choice';

  interface Properties {
    id: string;
    choices: Choice[];
    open: boolean;
    /** The anchor. */
    place: () => DOMRect;
  }

  let { id, choices, open = $bindable(), place }: Properties = $props();

  const EDGE_PX = 8;

  let menu: HTMLElement;

  /** Below the anchor, or above it if there is not enough space. */
  function settle() {
    const at = place();
    const below = at.bottom + 4 + menu.offsetHeight < innerHeight;
    const start = at.width ? at.right - menu.offsetWidth : at.left;
    menu.style.insetInlineStart = `${Math.max(EDGE_PX, Math.min(start, innerWidth - menu.offsetWidth - EDGE_PX))}px`;
    menu.style.insetBlockStart = `${below ? at.bottom + 4 : Math.max(EDGE_PX, at.top - 4 - menu.offsetHeight)}px`;
  }

  async function toggled(event: ToggleEvent) {
    open = event.newState === 'open';
    if (!open) {
      return;
    }
    await tick();
    settle();
    menu.querySelector('button')?.focus();
  }

  function walk(event: KeyboardEvent) {
    const items = [...menu.querySelectorAll<HTMLElement>('button:not([aria-disabled])')];
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (step && items.length) {
      event.preventDefault();
      items[(items.indexOf(document.activeElement as HTMLElement) + step + items.length) % items.length].focus();
    }
  }

  function choose(choice: Choice) {
    if (!choice.disabled) {
      menu.hidePopover();
      choice.run?.();
    }
  }
</script>

<div class="menu" {id} popover="auto" role="menu" tabindex="-1" bind:this={menu} ontoggle={toggled} onkeydown={walk}>
  {#if open}
    {#each choices as choice (choice.label)}
      <button
        role={choice.checked === undefined ? 'menuitem' : 'menuitemcheckbox'}
        aria-checked={choice.checked}
        class={{ 'is-danger': choice.danger }}
        aria-disabled={choice.disabled ? 'true' : undefined}
        onclick={() => choose(choice)}
      >
        <span>{choice.label}</span>{#if choice.hint}<small>{choice.hint}</small>{/if}
      </button>
    {/each}
  {/if}
</div>
