<script lang="ts">
  // One total of the cluster, with its last hour.
  import type { MetricRow } from '../api/answers';
  import { liveEach } from '../api/live.svelte';
  import { nodesTime } from '../api/request';
  import Chart from '../charts/Chart.svelte';
  import { RECENT } from '../charts/history';
  import { seen } from '../charts/seen.svelte';
  import { percent } from '../ui/units';
  import { sum, trend, type Part } from './totals';

  const { title, parts, atMs, about }: { title: string; parts: Part[]; atMs: number; about: (used: number, total: number) => string } =
    $props();

  /** Each history is a request. With more parts, or while a history is missing, the console's own samples are drawn. */
  const HISTORIES_MAX = 16;
  const HOUR = 3600;

  const histories = liveEach<MetricRow[]>(
    () => (parts.length > HISTORIES_MAX ? [] : parts.map(({ path }) => `${path}/rrddata?timeframe=hour&cf=AVERAGE`)),
    60,
  );
  const past = $derived(histories.answers.flatMap(({ data, error }) => (data && !error ? [data] : [])));
  const complete = $derived(past.length === parts.length);
  const lines = $derived(trend(parts, complete ? past : parts.map(({ id }) => seen(id))));
  const now = $derived(nodesTime(atMs) / 1000);
  const used = $derived(sum(parts.map(part => part.used)));
  const total = $derived(sum(parts.map(part => part.total)));
</script>

<Chart
  {title}
  {lines}
  current={[total ? used / total : undefined]}
  period={{ from: now - (complete ? HOUR : RECENT), to: now }}
  text={percent}
  top={1}
  about={total ? about(used, total) : ''}
/>
