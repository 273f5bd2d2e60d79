<script lang="ts">
  import { current } from '../api/session.svelte';
  import { open } from '../frame/dialogs.svelte';
  import Witness from '../nodes/Witness.svelte';
  import Icon from '../ui/Icon.svelte';
  import { t } from '../ui/words';
  import type { Notice } from './health';

  const { notices }: { notices: Notice[] } = $props();

  const SHOWN = 3;

  let all = $state(false);
  const shown = $derived(all ? notices : notices.slice(0, SHOWN));
</script>

{#if notices.length}
  <div class="notices">
    {#each shown as notice, index (index)}
      <section class="notice" class:is-bad={notice.bad}>
        <Icon shape="warn" word={t('needs attention')} />
        <h2>{notice.title}</h2>
        <p class="text">{notice.text}</p>
        {#if notice.remedy && current()?.user === 'root@pam'}<div class="actions"><button class="button is-main" onclick={() => open(Witness, {})}>{t('Add a QDevice…')}</button></div>{/if}
        {#if notice.href}<div class="actions"><a class="button" href={notice.href}>{t('Details')}</a></div>{/if}
      </section>
    {/each}
    {#if notices.length > shown.length}<button class="button is-quiet more" onclick={() => (all = true)}>{t('and {n} more', { n: notices.length - shown.length })}</button>{/if}
  </div>
{/if}
