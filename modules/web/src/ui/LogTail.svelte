<script lang="ts">
  // The end of a log, which follows new lines until the user scrolls up.
  import { download } from './download';
  import { t } from './words';

  const { all, limit, label, filename }: { all: string[]; limit: number; label: string; filename: string } = $props();

  const NEAR_END_PX = 40;

  let wanted = $state('');
  const lines = $derived(all.filter(line => line.toLowerCase().includes(wanted.toLowerCase())));
  let follows = true;

  function toEnd(box: HTMLElement) {
    if (lines.length && follows) {
      box.scrollTop = box.scrollHeight;
    }
  }

  const scrolled = (box: HTMLElement) => (follows = box.scrollHeight - box.scrollTop - box.clientHeight < NEAR_END_PX);
</script>

<div class="tools">
  <input
    class="input"
    type="search"
    aria-label={t('Filter the last {n} lines', { n: limit })}
    placeholder={t('Filter the last {n} lines', { n: limit })}
    bind:value={wanted}
  />
  <button class="button" onclick={() => download(filename, 'text/plain', `${lines.join('\n')}\n`)}>{t('Download')}</button>
</div>
<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<div class="log" role="log" tabindex="0" aria-label={label} onscroll={event => scrolled(event.currentTarget)} {@attach toEnd}>
  {#each lines as line, index (index)}<span>{line}</span>{/each}
</div>

<style>
  .tools {
    display: flex;
    justify-content: space-between;
    gap: var(--s-3);
  }
  .input {
    max-inline-size: 320px;
  }
</style>
