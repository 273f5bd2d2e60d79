<script lang="ts">
  // The library is loaded on demand.
  import { t } from '../ui/words';

  const { text }: { text: string } = $props();

  /** One square for each dark point. */
  async function draw(content: string) {
    const { encode } = await import('uqr');
    const { data, size } = encode(content);
    return { size, path: data.flatMap((row, y) => row.map((dark, x) => (dark ? `M${x} ${y}h1v1h-1z` : ''))).join('') };
  }
</script>

{#await draw(text) then drawn}
  <svg class="qr" viewBox="0 0 {drawn.size} {drawn.size}" role="img" aria-label={t('QR code')}><path d={drawn.path} /></svg>
{/await}

<style>
  /* Dark on light in every theme: that is what cameras expect. */
  .qr {
    width: 168px;
    height: 168px;
    background: #fff;
    fill: #000;
  }
</style>
