<script lang="ts">
  import { current } from '../api/session.svelte';
  import { open } from '../frame/dialogs.svelte';
  import Witness from '../nodes/Witness.svelte';
  import Icon from '../ui/Icon.svelte';
  import { duration } from '../ui/units';
  import { t } from '../ui/words';
  import { sign, type Notice } from './health';

  /** `elapsed` is the age of the report in seconds. */
  const { notices, elapsed }: { notices: Notice[]; elapsed: number } = $props();

  const SHOWN = 3;

  let all = $state(false);
  const shown = $derived(all ? notices : notices.slice(0, SHOWN));
</script>

{#if notices.length}
  <div class="notices">
    {#each shown as notice, index (index)}
      {@const { shape, word } = sign(notice.status)}
      <section class="notice" class:is-bad={notice.status === 'critical'}>
        <Icon {shape} />
        <h2>{notice.title}</h2>
        <p class="text">{notice.text}</p>
        {#if notice.effects?.length}<p class="text">{t('Effects: {effects}', { effects: notice.effects.join('; ') })}</p>{/if}
        <p class="text"><strong>{word}</strong>{#if notice.age !== undefined}&nbsp;· {t('last run {time} ago', { time: duration(notice.age + elapsed) })}{/if}</p>
        {#if notice.remedy && current()?.user === 'root@pam'}<div class="actions"><button class="button is-main" onclick={() => open(Witness, {})}>{t('Add a QDevice…')}</button></div>{/if}
        {#if notice.href}<div class="actions"><a class="button" href={notice.href}>{t('Details')}</a></div>{/if}
      </section>
    {/each}
    {#if notices.length > shown.length}<button class="button is-quiet more" onclick={() => (all = true)}>{t('and {n} more', { n: notices.length - shown.length })}</button>{/if}
  </div>
{/if}
