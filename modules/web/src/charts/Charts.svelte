<script lang="ts">
  // The usage of a guest, node or storage, from the node's metric history and the console's own
  // samples.
  import { MediaQuery } from 'svelte/reactivity';
  import { live } from '../api/live.svelte';
  import { ApiError, nodesTime } from '../api/request';
  import { place, vary } from '../frame/place.svelte';
  import { percent, size } from '../ui/units';
  import { t } from '../ui/words';
  import Chart, { type Lines } from './Chart.svelte';
  import { lastMinutes, untilNow, type Row } from './history';
  import { seen } from './seen.svelte';

  interface Properties {
    /** In /cluster/resources. */
    id: string;
    /** Of the guest, node or storage, below /api2/json. */
    path: string;
    /** Bytes of memory, or of a storage. */
    total: number;
    /** There is current activity: the last minutes are shown first. */
    busy: boolean;
  }

  const { id, path, total, busy }: Properties = $props();

  const SPANS = [
    ['now', t('Now')],
    ['hour', t('Hour')],
    ['day', t('Day')],
    ['week', t('Week')],
    ['month', t('Month')],
    ['year', t('Year')],
  ];

  /** Nodes without the method keep no history. */
  const NOT_IMPLEMENTED = 501;
  const EVERY_SECONDS = 60;

  /** Canvases do not follow the page's colours. */
  const dark = new MediaQuery('(prefers-color-scheme: dark)');

  const [kind] = $derived(id.split('/'));
  const spans = $derived(busy ? SPANS : SPANS.slice(1));
  const first = $derived(busy ? 'now' : 'day');
  const wanted = $derived(place().query.get('time') ?? first);
  const span = $derived(spans.some(([value]) => value === wanted) ? wanted : first);
  const history = live<Row[]>(() => `${path}/rrddata?timeframe=${span === 'now' ? 'hour' : span}&cf=AVERAGE`, EVERY_SECONDS);
  const keepsNone = $derived(history.error instanceof ApiError && history.error.status === NOT_IMPLEMENTED);
  const past = $derived(history.data?.map(row => ({ ...row, mem: row.memused ?? row.mem })));
  const own = $derived(seen(id));
  const recently = $derived(!past || span === 'now');
  const now = $derived(own.at(-1)?.time ?? nodesTime() / 1000);
  const rows = $derived.by(() => {
    if (!past || recently) {
      return busy ? lastMinutes(past ?? [], own, now) : [];
    }
    return untilNow(past, busy || kind === 'storage' ? own : []);
  });

  /** The series of a chart. Metrics that the console does not sample come only from the history. */
  function lines(...keys: (keyof Row)[]): Lines {
    const told = recently && !own.some(sample => keys[0] in sample && sample[keys[0] as keyof typeof sample] !== undefined) ? lastMinutes(past ?? [], [], now) : rows;
    return { times: told.map(row => row.time), values: keys.map(key => told.map(row => row[key] ?? null)) };
  }

  const has = (key: keyof Row) => (past ?? own).some((row: Row) => row[key] !== undefined);
  const rate = (bytes: number) => `${size(bytes)}/s`;
  const waits = $derived(!recently && has('iowait'));
</script>

{#if busy || !keepsNone}
  <div class="spans" role="group" aria-label={t('Time range')}>
    {#if !keepsNone}{#each spans as [value, name] (value)}<button class="link" aria-pressed={span === value} onclick={() => vary({ time: value === first ? '' : value })}>{name}</button>{/each}{/if}
    {#if history.error && !keepsNone}<span class="dim">{history.error.message}</span>{:else if (history.data || keepsNone) && rows.length < 2}<span class="dim">{t('No earlier metrics are available.')}</span>{/if}
  </div>
  {#key dark.current}
    <div class="charts">
      {#if kind === 'storage'}
        <Chart title={t('Usage')} lines={lines('used')} text={size} max={total || 1} />
      {:else}
        {#key waits}<Chart title={t('CPU')} lines={lines('cpu', ...(waits ? ['iowait' as const] : []))} names={waits ? [t('CPU usage'), t('I/O delay')] : []} text={percent} max={1} />{/key}
        <Chart title={t('Memory')} lines={lines('mem')} text={size} max={total || 1} />
        {#if kind === 'node'}
          {#if !keepsNone}<Chart title={t('Load')} lines={lines('loadavg')} text={load => load.toFixed(1)} />{/if}
        {:else}
          <Chart title={t('Disk')} lines={lines('diskread', 'diskwrite')} names={[t('read'), t('write')]} text={rate} />
        {/if}
        {#if kind !== 'node' || !keepsNone || has('netin')}<Chart title={t('Network')} lines={lines('netin', 'netout')} names={[t('in'), t('out')]} text={rate} />{/if}
      {/if}
    </div>
  {/key}
{/if}
