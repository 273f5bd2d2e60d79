<script lang="ts">
  import Dialog from '../ui/Dialog.svelte';
  import { t } from '../ui/words';
  import { lettersOn, setLetters } from './keys';

  const { close }: { close: () => void } = $props();

  const KEYS = [
    ['/', t('search for a guest')],
    ['↑ ↓', t('navigate the tree and menus')],
    ['← →', t('fold and unfold in the tree')],
    ['Shift+F10', t('open the menu of a guest or node in the tree')],
    ['Esc', t('close')],
    ['t', t('tasks')],
    ['c', t('open the guest’s console')],
    ['m', t('migrate the guest')],
    ['s', t('start or shut down the guest (confirm with Enter)')],
  ];

  let letters = $state(lettersOn());
</script>

<Dialog title={t('Keyboard shortcuts')} {close}>
  <dl class="props">
    {#each KEYS as [key, what] (key)}<div>
        <dt><kbd>{key}</kbd></dt>
        <dd>{what}</dd>
      </div>{/each}
  </dl>
  <label class="check">
    <input type="checkbox" bind:checked={() => letters, on => setLetters((letters = on))} />
    {t('Enable single-letter shortcuts')}
  </label>
  <p class="dim">{t('Shortcuts are off while a terminal or a guest’s screen is shown.')}</p>
</Dialog>
