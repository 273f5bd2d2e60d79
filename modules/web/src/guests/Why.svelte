<script lang="ts" module>
  export interface Reasons {
    because: string[];
    rules: string[];
    nodes: { node: string; current: number; text: string }[];
    probe: string[];
    'waits-for': string[];
    next: string[];
    past: { time: number; text: string }[];
  }
</script>

<script lang="ts">
  // HA's explanation of a guest's placement.
  import { incident } from '../incidents/losses';
  import Icon from '../ui/Icon.svelte';
  import { moment } from '../ui/units';
  import { t, told } from '../ui/words';

  const { why }: { why: Reasons } = $props();

  /** The node that failed. */
  const lost = (text: string) => /^recovered from (\S+) to /.exec(text)?.[1];
</script>

{#snippet part(word: string, sentences: string[])}
  {#if sentences.length > 0}<div><dt>{word}</dt><dd>{#each sentences as text, index (index)}<p>{told(text)}</p>{/each}</dd></div>{/if}
{/snippet}

<dl class="props">
  {@render part(t('Reason'), why.because)}
  {@render part(t('Rules'), why.rules)}
  {#each why.nodes as line (line.node)}
    <div><dt><Icon shape={line.current ? 'ok' : 'dot'} tone={line.current ? 'ok' : 'off'} word={line.current ? t('current node') : undefined} /> {line.node}</dt><dd>{told(line.text)}</dd></div>
  {/each}
  {@render part(t('Health'), why.probe)}
  {@render part(t('Waiting for'), why['waits-for'])}
  {@render part(t('Next action'), why.next)}
  {#if why.past.length > 0}
    <div><dt>{t('History')}</dt><dd>{#each why.past.toReversed() as past, index (index)}<p><span class="dim num">{moment(past.time)}</span> {told(past.text)}{#if lost(past.text)}&ensp;<a class="told" href={incident(lost(past.text) ?? '', past.time)}>{t('View incident')}</a>{/if}</p>{/each}</dd></div>
  {/if}
</dl>
