<script lang="ts">
  // A button with a menu. Browsers close it on Escape and on a click outside.
  import type { Choice } from './choice';
  import Icon from './Icon.svelte';
  import Popup from './Popup.svelte';

  interface Properties {
    label: string;
    /** The accessible name of the menu. */
    about?: string;
    /** Looks like a link. */
    quiet?: boolean;
    /** Shows only its arrow. */
    bare?: boolean;
    choices: Choice[];
  }

  const { label, about, quiet, bare, choices }: Properties = $props();

  const id = $props.id();
  let button: HTMLElement;
  let open = $state(false);
</script>

<button class={quiet ? 'link' : 'button'} bind:this={button} popovertarget={id} aria-haspopup="menu" aria-expanded={open} aria-label={about ? `${label}: ${about}` : undefined}>{#if bare}<span class="unseen">{label}</span>{:else}{label}{/if} <Icon shape="down" /></button>
<Popup {id} {choices} bind:open place={() => button.getBoundingClientRect()} />
