<script lang="ts">
  // The overview: health, warnings and nodes.
  import { live, lookAgain, type Answer } from '../api/live.svelte';
  import { current } from '../api/session.svelte';
  import { open } from '../frame/dialogs.svelte';
  import { guestsIn, type Resource } from '../guests/guests';
  import { incident, losses, type Ledger } from '../incidents/losses';
  import AddNode from '../nodes/AddNode.svelte';
  import CreateCluster from '../nodes/CreateCluster.svelte';
  import JoinCluster from '../nodes/JoinCluster.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import Icon from '../ui/Icon.svelte';
  import Section from '../ui/Section.svelte';
  import { moment } from '../ui/units';
  import { capital, n, t } from '../ui/words';
  import type { Forecast } from './forecast';
  import { attention, verdict, type Capacity, type Notice, type Report, type StatusRow } from './health';
  import HealthChecks from './HealthChecks.svelte';
  import Nodes from './Nodes.svelte';
  import Notices from './Notices.svelte';
  import Ring from './Ring.svelte';

  const { resources }: { resources: Answer<Resource[]> } = $props();

  /** Two polls of the health report. */
  const STALE_MS = 20_000;

  const status = live<StatusRow[]>(() => '/cluster/status', 3);
  const health = live<Report>(() => '/cluster/quorate/health', 10);
  const capacity = live<Capacity>(() => '/cluster/ha/quorate/capacity', 30);
  const forecasts = live<Forecast[]>(() => '/cluster/ha/quorate/forecast', 20);
  const ledgers = live<Ledger[]>(() => '/cluster/ha/ledger', 15);

  const inCluster = $derived(status.data?.some(row => row.type === 'cluster'));

  // When the set of online nodes last changed; older forecasts are invalid.
  let since = $state(0);
  let members = '';
  const online = $derived((status.data ?? []).filter(row => row.online).map(row => row.name).join());
  $effect(() => {
    if (members && online !== members) {
      since = Date.now();
      lookAgain(/ha|health/);
    }
    members = online;
  });

  let now = $state(Date.now());
  $effect(() => {
    const clock = setInterval(() => (now = Date.now()), 1000);
    return () => clearInterval(clock);
  });

  const foreseen = $derived(forecasts.at >= since ? forecasts.data : undefined);
  const isRoot = current()?.user === 'root@pam';

  // The previous report outlives a failed request, and must not be presented as current.
  const report = $derived(health.error ? undefined : health.data);
  const known = $derived({
    report,
    status: status.error ? undefined : status.data,
    capacity: capacity.at >= since && !capacity.error ? capacity.data : undefined,
    unprotected: guestsIn(resources.data).filter(guest => guest.status === 'running' && !guest.hastate).length,
  });
  const found = $derived(verdict(known));
  const notices: Notice[] = $derived(health.error ? [{ status: 'unknown', title: t('Could not get the health report'), text: capital(health.error.message) }] : attention(known));
  // Rendered together, so that the layout does not shift when a response arrives.
  const ready = $derived([status, health].every(answer => answer.data !== undefined || answer.error));
  const last = $derived(losses(ledgers.data ?? [])[0]);
  const age = $derived(Math.max(0, now - health.at));
</script>

{#snippet add()}
  {#if inCluster}
    <button class="link" onclick={() => open(AddNode, {})}>{t('Add a node')}</button>
  {:else if status.data}
    <button class="link" onclick={() => open(CreateCluster, {})}>{t('Create a cluster')}</button> · <button class="link" onclick={() => open(JoinCluster, {})}>{t('Join a cluster')}</button>
  {/if}
{/snippet}

<div class="verdict">
  {#if known.status}<Ring online={found.online} />{:else if status.error}<Icon shape="warn" tone="warn" />{:else}<span class="ring-room"></span>{/if}
  <div><h1 aria-live="polite">{ready ? found.sentence : '\u00a0'}</h1><p>{capital(status.error?.message ?? found.detail) || '\u00a0'}</p></div>
  {#if report}<p class="age" class:warn={age > STALE_MS}>{age > STALE_MS ? t('updated {n}\u00a0s ago', { n: Math.round(age / 1000) }) : t('live')}</p>{/if}
</div>
{#if !ready}
  <Awaited of={status.data ? health : status} />
{:else}
  <div class="stack">
    <Notices {notices} elapsed={age / 1000} />
    {#if report?.hidden}<p>{n(report.hidden, '{n}\u00a0issue is hidden: you lack the privilege to audit its guest, storage or node.', '{n}\u00a0issues are hidden: you lack the privilege to audit their guests, storages or nodes.')}</p>{/if}
    <div class="columns c-main">
      <Section title={t('Nodes')} end={isRoot ? add : undefined}>
        <Awaited of={resources} />
        {#if resources.data}<Nodes resources={resources.data} forecasts={foreseen} />{/if}
        {#if last}<p class="last dim">{t('Last incident:')} <a href={incident(last.node, last.at / 1000)}>{t('{node} failed, {when}', { node: last.node, when: moment(last.at / 1000) })}</a></p>{/if}
      </Section>
      {#if report}<HealthChecks checks={report.checks} />{/if}
    </div>
  </div>
{/if}
