<script lang="ts">
  // The heading of the Overview and the Health page, with the ring of votes and the findings.
  import { untrack, type Snippet } from 'svelte';
  import { live } from '../api/live.svelte';
  import { onlineIn, storagesIn, type Resource } from '../guests/guests';
  import { ticking } from '../ui/clock';
  import Icon from '../ui/Icon.svelte';
  import { WARNING_SHARE } from '../ui/levels';
  import { duration } from '../ui/units';
  import { t } from '../ui/words';
  import Findings from './Findings.svelte';
  import { certainFailures, headline, membership, shortages, statedFinding } from './headline';
  import { health, membershipChanged } from './health.svelte';
  import Ring from './Ring.svelte';
  import type { CapacityReport, ClusterStatusRow } from '../api/answers';

  /** `more` continues the second line. */
  const { more = '', children }: { more?: string; children?: Snippet } = $props();

  const checked = health();
  const status = live<ClusterStatusRow[]>(() => '/cluster/status', 3);
  const rows = $derived(status.error || status.stale ? undefined : status.data);

  const protects = $derived(checked.report?.status === 'ok' && !!checked.check('failover') && !checked.check('failover')?.unused);
  const capacity = live<CapacityReport>(() => (protects ? '/cluster/ha/quorate/capacity' : ''), 30);
  const tolerated = $derived(capacity.error || capacity.at < membershipChanged() ? 0 : certainFailures(capacity.data));

  const resources = live<Resource[]>(() => '/cluster/resources', 3);
  const filled = $derived(storagesIn(resources.data).filter(row => row.status === 'available' && row.disk / row.maxdisk >= WARNING_SHARE));
  const full = $derived([...new Set(filled.map(row => row.storage))]);
  const strained = $derived(shortages(onlineIn(resources.data)));
  const heading = $derived(headline(checked.report, tolerated, full, strained.at(0)));
  const outdated = $derived(checked.report?.status === 'ok' && full.length > 0);
  $effect(() => void (outdated && untrack(() => checked.answer.retry?.())));
  const oldest = $derived(Math.max(1, ...(checked.report?.checks ?? []).map(check => check.age)));

  const witness = $derived(checked.check('qdevice'));
  const votes = $derived([
    ...(rows ?? []).filter(row => row.type === 'node').map(row => row.online === 1),
    ...(witness?.status === 'ok' && !witness.unused ? [true] : []),
  ]);
</script>

<div class="panel status" data-status={outdated || strained.includes(heading) ? 'warning' : checked.report?.status}>
  <div class="verdict">
    {#if rows}<Ring online={votes} />{:else if status.error || status.stale}<Icon shape="unknown" tone="warn" />{:else}<span
        class="ring-room"
      ></span>{/if}
    <div>
      <h1 aria-live="polite">{checked.pending ? t('Checking the cluster…') : heading}</h1>
      <p>{rows ? `${membership(rows)} ${more}` : '\u00a0'}</p>
      {#each strained.filter(each => each !== heading) as shortage (shortage)}<p class="warn">{shortage}</p>{/each}
    </div>
    {#if checked.report}
      <p class="age">{t('oldest check: {time} ago', { time: duration(oldest + (ticking() - checked.answer.at) / 1000) })}</p>
    {:else if checked.answer.data && !checked.pending}
      <p class="age">{t('last checked {time} ago', { time: duration((ticking() - checked.answer.at) / 1000) })}</p>
    {/if}
  </div>
  {@render children?.()}
  <Findings stated={statedFinding(checked.report)} />
</div>

<style>
  .status {
    display: grid;
    gap: var(--s-3);
    padding-inline-start: var(--s-3);
    border-inline-start: 4px solid var(--off);
  }
  [data-status='ok'] {
    border-color: var(--ok);
  }
  [data-status='warning'] {
    border-color: var(--warn-fill);
  }
  [data-status='critical'] {
    border-color: var(--bad-fill);
  }
  .status :global(.notices) {
    gap: 0;
  }
  .status :global(.notice) {
    padding: var(--s-2) 0;
    border: 0;
    border-block-start: 1px solid var(--line);
    border-radius: 0;
    background: none;
  }
  .status :global(.more) {
    margin: 0;
  }
</style>
