<script lang="ts">
  // The usage of a guest, node or storage, from the node's metric history and the console's own
  // samples.
  import type { MetricRow } from '../api/answers';
  import { live } from '../api/live.svelte';
  import { ApiError, nodesTime } from '../api/request';
  import { place, vary } from '../frame/place.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import { percent, size } from '../ui/units';
  import { language, n, t } from '../ui/words';
  import Chart from './Chart.svelte';
  import { lastMinutes, RECENT, untilNow, type Row } from './history';
  import { roundTop, type Lines, type Period } from './scale';
  import { seen } from './seen.svelte';

  interface Properties {
    /** In /cluster/resources. */
    id: string;
    /** Of the guest, node or storage, below /api2/json. */
    path: string;
    /** Bytes of memory, or of a storage. */
    total: number;
    cores?: number;
    /** There is current activity: the last hour is shown first, and the last minutes are offered. */
    busy: boolean;
  }

  const { id, path, total, cores, busy }: Properties = $props();

  const DAY = 86400;
  const SPANS = [
    { value: 'now', name: t('Now'), seconds: RECENT },
    { value: 'hour', name: t('Hour'), seconds: 3600 },
    { value: 'day', name: t('Day'), seconds: DAY },
    { value: 'week', name: t('Week'), seconds: 7 * DAY },
    { value: 'month', name: t('Month'), seconds: 30 * DAY },
    { value: 'year', name: t('Year'), seconds: 365 * DAY },
  ];

  /** Nodes without the method keep no history. */
  const NOT_IMPLEMENTED = 501;
  const EVERY_SECONDS = 60;

  /** In bytes per second: the chatter of an idle guest stays a flat line. */
  const LEAST_RATE = 100 * 1024;

  const [kind] = $derived(id.split('/'));
  const isGuest = $derived(kind === 'qemu' || kind === 'lxc');
  const spans = $derived(busy ? SPANS : SPANS.slice(1));
  const first = $derived(SPANS[busy ? 1 : 2]);
  const span = $derived(spans.find(({ value }) => value === place().query.get('time')) ?? first);
  const history = live<MetricRow[]>(
    () => `${path}/rrddata?timeframe=${span.value === 'now' ? 'hour' : span.value}&cf=AVERAGE`,
    EVERY_SECONDS,
  );
  const keepsNone = $derived(history.error instanceof ApiError && history.error.status === NOT_IMPLEMENTED);
  const past = $derived(history.data?.map((row): Row => ({ ...row, mem: row.memused ?? row.mem })));
  const sampled = $derived(seen(id));
  const own = $derived(busy || kind === 'storage' ? sampled : []);
  const recently = $derived(!past || span.value === 'now');
  const now = $derived(Math.max(sampled.at(-1)?.time ?? 0, nodesTime(history.at || Date.now()) / 1000));
  const period = $derived({ from: now - (recently ? RECENT : span.seconds), to: now });
  const rows = $derived(past && !recently ? untilNow(past, own) : lastMinutes(past ?? [], own, now));

  /** The history of a stopped guest has rows of zeros. */
  const empty = $derived(!busy && !rows.some(row => row.time >= period.from && (isGuest ? row.mem : (row.cpu ?? row.used) !== undefined)));

  /** The series of a chart. Metrics that the console does not sample come only from the history. */
  function series(...keys: (keyof Row)[]): { lines: Lines; current: (number | undefined)[]; period: typeof period } {
    const told = own.some((sample: Row) => sample[keys[0]] !== undefined)
      ? rows
      : recently
        ? lastMinutes(past ?? [], [], now)
        : untilNow(past ?? [], []);
    const lines = { times: told.map(row => row.time), values: keys.map(key => told.map(row => row[key] ?? null)) };
    const newest: Row | undefined = own.at(-1);
    const fresh = (key: keyof Row) => (past ?? []).findLast(row => row[key] !== undefined && row.time > now - RECENT)?.[key];
    return { lines, period, current: keys.map(key => (isGuest && !busy ? undefined : (newest?.[key] ?? fresh(key)))) };
  }

  let zoom = $state<Period>();
  $effect(() => {
    void span;
    zoom = undefined;
  });

  const has = (key: keyof Row) => (past ?? own).some((row: Row) => row[key] !== undefined);
  const rate = (bytes: number) => `${size(Math.round(bytes))}/s`;
  const load = (value: number) => value.toLocaleString(language(), { maximumFractionDigits: 1 });
  const waits = $derived(!recently && has('iowait'));
</script>

{#snippet traffic(title: string, keys: (keyof Row)[], names: string[])}
  {const data = $derived(series(...keys))}
  <Chart bind:zoom {title} {...data} {names} text={rate} top={roundTop(data.lines, LEAST_RATE, 1024)} />
{/snippet}

{#if busy || !keepsNone}
  <div class="usage">
    {#if !past && !(busy && history.error)}
      <div class="room"><Awaited of={history} rows={5} /></div>
    {:else if empty}
      <p class="dim">
        {isGuest ? t('The guest is not running, and no usage is recorded for this period.') : t('No usage is recorded for this period.')}
      </p>
    {:else}
      <div class="charts">
        {#if kind === 'storage'}
          <Chart bind:zoom title={t('Usage')} {...series('used')} text={size} top={total || 1} />
        {:else}
          <Chart
            bind:zoom
            title={t('CPU')}
            {...waits ? series('cpu', 'iowait') : series('cpu')}
            names={waits ? [t('usage'), t('I/O delay')] : []}
            text={percent}
            top={1}
            about={cores ? n(cores, '{n} core', '{n} cores') : ''}
          />
          <Chart bind:zoom title={t('Memory')} {...series('mem')} text={size} top={total || 1} />
          {#if isGuest}
            {@render traffic(t('Disk'), ['diskread', 'diskwrite'], [t('read'), t('write')])}
          {:else if !keepsNone}
            {const data = $derived(series('loadavg'))}
            <Chart bind:zoom title={t('Load')} {...data} text={load} top={roundTop(data.lines, 1, 1000)} />
          {/if}
          {#if isGuest || !keepsNone || has('netin')}{@render traffic(t('Network'), ['netin', 'netout'], [t('in'), t('out')])}{/if}
        {/if}
      </div>
    {/if}
    {#if !keepsNone}
      <div class="spans" role="group" aria-label={t('Time range')}>
        {#if history.error && (busy || past)}<span class="warn">{history.error.message}</span>{/if}
        {#each spans as each (each.value)}<button
            class="link"
            aria-pressed={span === each}
            onclick={() => vary({ time: each === first ? '' : each.value })}
          >
            {each.name}
          </button>{/each}
      </div>
    {/if}
  </div>
{/if}

<style>
  .usage {
    display: grid;
    gap: var(--s-2);
  }
  .room {
    min-block-size: 150px;
  }
  .charts {
    display: grid;
    gap: var(--gutter);
  }
  .spans {
    justify-content: end;
    font-size: var(--t-s);
  }
  .spans button {
    min-block-size: 24px;
  }
  @container page (min-width: 460px) {
    .charts:has(> :global(:nth-child(2))) {
      grid-template-columns: repeat(2, minmax(0, 1fr));
    }
  }
  @container page (min-width: 1000px) {
    .charts:has(> :global(:nth-child(2))) {
      grid-template-columns: repeat(4, minmax(0, 1fr));
    }
  }
</style>
