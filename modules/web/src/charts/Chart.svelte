<script lang="ts">
  // One metric over time, with its current value, or the value under the pointer, above it.
  import { untrack } from 'svelte';
  import { MediaQuery } from 'svelte/reactivity';
  import { theme } from '../frame/appearance';
  import { moment } from '../ui/units';
  import { language, t } from '../ui/words';
  import { highestOf, timeLabel, type Lines, type Period } from './scale';

  interface Properties {
    title: string;
    lines: Lines;
    /** The present value of each series, where it is known. */
    current: (number | undefined)[];
    period: Period;
    /** The names of the series, when there are two. */
    names?: string[];
    text: (value: number) => string;
    /** The upper end of the axis unless a value exceeds it, and a note beside the value. */
    top: number;
    about?: string;
    /** The part of the period that the user has selected. */
    zoom?: Period;
  }

  let { title, lines, current, period, names = [], text, top, about, zoom = $bindable() }: Properties = $props();

  /** The index of the sample under the cursor. */
  let pointed = $state<number>();
  let library = $state.raw<typeof import('./plot')>();
  let failed = $state(false);
  import('./plot').then(
    loaded => (library = loaded),
    () => (failed = true),
  );

  const dark = new MediaQuery('(prefers-color-scheme: dark)');
  const count = $derived(lines.values.length);
  const shown = $derived(zoom ?? period);
  const drawing = $derived({ lines, period: shown, top: highestOf(lines, top) });
  const range = $derived([shown.from, shown.to].map(time => timeLabel(time, shown, language())).join(' – '));
  const empty = $derived(!lines.values.some(series => series.some((value, index) => value !== null && lines.times[index] >= shown.from)));

  function draw(box: HTMLElement) {
    void [library, count, dark.current, theme.value];
    const chart = untrack(() => library?.plot(box, drawing, { text, point: index => (pointed = index), zoom: part => (zoom = part) }));
    $effect(() => chart?.draw(drawing));
    return chart?.destroy;
  }

  function figure(index: number): string {
    const value = pointed === undefined ? current[index] : lines.values[index][pointed];
    return value === undefined || value === null ? '' : text(value);
  }
</script>

<figure class="chart panel">
  <figcaption>
    <span class="name">{title}</span>
    <span class="about">{pointed !== undefined && pointed < lines.times.length ? moment(lines.times[pointed]) : about}</span>
    {#if names.length > 1}
      <span class="keys">
        {#each names as name, index (name)}<span class={['series', { second: index === 1 }]}><b>{figure(index)}</b> {name}</span>{/each}
      </span>
    {:else}
      <b class="single">{figure(0)}</b>
    {/if}
  </figcaption>
  <div class="plot">
    <div class="canvas" role="img" aria-label={range} {@attach draw}></div>
    {#if failed || empty}<span class="nothing">{failed ? t('not available') : t('No data')}</span>{/if}
    {#if zoom}<button class="badge reset" onclick={() => (zoom = undefined)}>{t('Reset zoom')}</button>{/if}
  </div>
</figure>

<style>
  .chart {
    display: grid;
    align-content: space-between;
    min-inline-size: 0;
    font-variant-numeric: tabular-nums;
  }
  figcaption {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;

    gap: 0 var(--s-2);
    margin-block-end: var(--s-1);
    line-height: 20px;
  }
  b {
    color: var(--text);
    font-weight: 600;
  }
  .single {
    flex-basis: 100%;
    min-block-size: 1lh;
    font-size: var(--t-xl);
    line-height: 28px;
  }
  .keys {
    display: flex;
    flex-wrap: wrap;
    gap: 0 var(--s-2);
    flex-basis: 100%;
  }
  .series {
    color: var(--text-2);
    font-size: var(--t-s);
    white-space: nowrap;
  }
  .series::before {
    content: '';
    display: inline-block;
    inline-size: 8px;
    block-size: 3px;
    margin-inline-end: 3px;
    vertical-align: middle;
    background: var(--series-1);
  }
  .series.second::before {
    background: var(--series-2);
  }
  .about {
    margin-inline-start: auto;
    color: var(--text-2);
    font-size: var(--t-s);
  }
  .plot {
    position: relative;
    block-size: var(--plot-height, 120px);
  }
  .canvas {
    position: absolute;
    inset: 0;
    overflow: hidden;
    cursor: crosshair;
  }
  .canvas :global(.u-select) {
    background: color-mix(in srgb, var(--series-1) 20%, transparent);
  }
  :global(.is-stale) .canvas {
    filter: grayscale(1);
  }
  .reset {
    position: absolute;
    inset: 0 0 auto auto;
    min-block-size: 24px;
    font-family: inherit;
    cursor: pointer;
  }
  .nothing {
    position: absolute;
    inset: 42% auto auto 50%;
    padding-inline: var(--s-2);
    translate: -50% -50%;
    background: var(--surface);
    color: var(--text-2);
  }
</style>
