<script lang="ts">
  // A button with a menu. Browsers close it on Escape and on a click outside.
  import type { Choice } from './choice';
  import Icon from './Icon.svelte';
  import Popup from './Popup.svelte';
  import type { Shape } from './shapes';

  interface Properties {
    label: string;
    /** The accessible name of the menu. */
    about?: string;
    /** Looks like a link. */
    quiet?: boolean;
    /** The primary button of its list. */
    main?: boolean;
    /** Shows only its arrow. */
    bare?: boolean;
    /** Stands for the label on a phone. */
    icon?: Shape;
    choices: Choice[];
  }

  const { label, about, quiet, main, bare, icon, choices }: Properties = $props();

  const id = $props.id();
  let button: HTMLElement;
  let open = $state(false);
</script>

<button
  class={[quiet ? 'link' : 'button', { 'is-main': main }]}
  bind:this={button}
  popovertarget={id}
  aria-haspopup="menu"
  aria-expanded={open}
  aria-label={about ? `${label}: ${about}` : icon && label}
>
  {#if bare}<span class="unseen">{label}</span>{:else if icon}<Icon shape={icon} /><span class="not-phone">{label}</span>{:else}{label}{/if}
  <Icon shape="down" />
</button>
<Popup {id} {choices} bind:open place={() => button.getBoundingClientRect()} />
