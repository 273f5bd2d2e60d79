<script lang="ts" module>
  export interface Lines {
    /** Seconds since 1970. */
    times: number[];
    /** One or two series; null where nothing is known. */
    values: (number | null)[][];
  }
</script>

<script lang="ts">
  // One metric over time, with its current value, or the value under the pointer, above it.
  import { onMount } from 'svelte';
  import type uPlot from 'uplot';
  import 'uplot/dist/uPlot.min.css';
  import { moment } from '../ui/units';
  import { language } from '../ui/words';

  interface Properties {
    title: string;
    lines: Lines;
    /** Their names, when there are two. */
    names?: string[];
    text: (value: number) => string;
    /** The total, of which a fraction is drawn. */
    max?: number;
  }

  const { title, lines, names = [], text, max }: Properties = $props();

  const HEIGHT = 116;
  const MINUTE = 60;
  const HOUR = 60 * MINUTE;

  let box: HTMLElement;
  let probe: HTMLElement;
  let plot = $state.raw<uPlot>();

  const times = $derived(lines.times);
  const values = $derived(lines.values);

  /** The index of the sample under the pointer. */
  let pointed = $state<number>();

  const figures = $derived(values.map(series => (pointed === undefined ? series.findLast(value => value !== null) : series[pointed]) ?? null));
  const figure = (index: number) => (figures[index] === null ? '' : text(figures[index]));
  const top = $derived(max ?? Math.max(1, ...values.flat().map(value => value ?? 0)) * 1.15);

  /** A design token's colour, resolved for a canvas. */
  function resolved(token: string): string {
    probe.style.color = `var(${token})`;
    return getComputedStyle(probe).color;
  }

  onMount(() => {
    let ended = false;
    let sizes: ResizeObserver | undefined;
    import('uplot').then(({ default: Plot }) => {
      if (ended) {
        return;
      }
      const axis = { stroke: resolved('--text-2'), font: '12px system-ui', ticks: { show: false }, grid: { stroke: resolved('--line'), width: 1 } };
      const clock = (step: number) => (seconds: number) => new Date(seconds * 1000).toLocaleTimeString(language(), { hour: '2-digit', minute: '2-digit', ...(step < MINUTE ? { second: '2-digit' } : {}) });
      const day = (seconds: number) => new Date(seconds * 1000).toLocaleDateString(language(), { day: 'numeric', month: 'short' });
      const options: uPlot.Options = {
        width: box.clientWidth,
        height: HEIGHT,
        legend: { show: false },
        hooks: { setCursor: [({ cursor }) => (pointed = cursor.idx ?? undefined)] },
        cursor: { y: false, points: { show: false }, drag: { x: false, y: false } },
        padding: [10, 8, 0, 16],
        scales: { y: { range: () => [0, top] } },
        axes: [
          { ...axis, size: 20, space: 70, grid: { show: false }, values: (_, marks, __, ___, step) => marks.map((marks.at(-1) ?? 0) - marks[0] > 30 * HOUR ? day : clock(step)) },
          { ...axis, side: 1, size: 58, gap: 4, splits: () => [0, top / 2, top], values: (_, marks) => marks.map(mark => (mark === 0 ? '' : text(mark))) },
        ],
        series: [
          {},
          ...values.map((_, index) => ({
            stroke: resolved(`--series-${index + 1}`),
            width: 1.5,
            points: { show: false },
            ...(values.length === 1 ? { fill: resolved('--series-1-area') } : {}),
          })),
        ],
      };
      plot = new Plot(options, [times, ...values], box);
      sizes = new ResizeObserver(() => plot?.setSize({ width: box.clientWidth, height: HEIGHT }));
      sizes.observe(box);
    });
    return () => {
      ended = true;
      sizes?.disconnect();
      plot?.destroy();
    };
  });

  $effect(() => plot?.setData([times, ...values]));
</script>

<figure class="chart">
  <figcaption>
    <span class="what">{title}</span>
    {#if names.length > 1}
      {#each names as name, index (name)}<span class="key" class:second={index === 1}><b>{figure(index)}</b> {name}</span>{/each}
    {:else}
      <b>{figure(0)}</b>
    {/if}
  </figcaption>
  <i hidden bind:this={probe}></i>
  <div class="plot" bind:this={box} aria-hidden="true">{#if pointed !== undefined && times[pointed]}<span class="at">{moment(times[pointed])}</span>{/if}</div>
</figure>
