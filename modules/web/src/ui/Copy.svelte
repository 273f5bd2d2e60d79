<script lang="ts">
  // Copies the text of a field to the clipboard.
  import { t } from './words';

  const { from, disabled }: { from: () => HTMLInputElement | HTMLTextAreaElement; disabled?: boolean } = $props();

  let copied = $state(false);

  /** Where the browser denies the clipboard, a selection can still be copied. */
  async function copy() {
    from().select();
    copied = await navigator.clipboard.writeText(from().value).then(
      () => true,
      () => document.execCommand('copy'),
    );
  }
</script>

<button class="button" type="button" {disabled} onclick={copy}>{copied ? t('Copied') : t('Copy')}</button>
