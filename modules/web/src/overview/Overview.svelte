<script lang="ts">
  // The overview: health, warnings and nodes.
  import { live, liveEach, lookAgain, type Answer } from '../api/live.svelte';
  import { current } from '../api/session.svelte';
  import { open } from '../frame/dialogs.svelte';
  import { guestsIn, onlineIn, storagesIn, type Resource } from '../guests/guests';
  import { incident, losses, type Ledger } from '../incidents/losses';
  import AddNode from '../nodes/AddNode.svelte';
  import CreateCluster from '../nodes/CreateCluster.svelte';
  import JoinCluster from '../nodes/JoinCluster.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import Icon from '../ui/Icon.svelte';
  import Section from '../ui/Section.svelte';
  import { moment } from '../ui/units';
  import { capital, t } from '../ui/words';
  import Checks from './Checks.svelte';
  import type { Forecast } from './forecast';
  import { attention, verdict, type Capacity, type ConfigNotice, type HaRow, type StatusRow } from './health';
  import { inspect, type Certificate, type Clocks, type Link } from './infrastructure';
  import Nodes from './Nodes.svelte';
  import Notices from './Notices.svelte';
  import Ring from './Ring.svelte';

  const { resources }: { resources: Answer<Resource[]> } = $props();

  const STALE_MS = 10_000;
  const MINUTE_MS = 60_000;

  const status = live<StatusRow[]>(() => '/cluster/status', 3);
  const ha = live<HaRow[]>(() => '/cluster/ha/status/current', 5);
  const capacity = live<Capacity>(() => '/cluster/ha/quorate/capacity', 30);
  const forecasts = live<Forecast[]>(() => '/cluster/ha/quorate/forecast', 20);
  const ledgers = live<Ledger[]>(() => '/cluster/ha/ledger', 15);
  const notices = live<ConfigNotice[]>(() => '/cluster/quorate/notices', 60);

  const inCluster = $derived(status.data?.some(row => row.type === 'cluster'));
  const here = $derived(status.data?.find(row => row.local)?.name);
  const links = live<Link[]>(() => (inCluster ? '/cluster/quorate/links' : ''), 30);
  const witness = live<Record<string, string>>(() => (inCluster ? '/cluster/config/qdevice' : ''), 15);
  const clocks = live<Clocks>(() => (inCluster && here ? `/nodes/${here}/quorate/clock` : ''), 60);
  const there = $derived(onlineIn(resources.data).map(node => node.node));
  const certificates = liveEach<Certificate[]>(() => there.map(node => `/nodes/${node}/certificates/info`), 3600);

  // When the set of online nodes last changed; older forecasts are invalid.
  let since = $state(0);
  let members = '';
  const online = $derived((status.data ?? []).filter(row => row.online).map(row => row.name).join());
  $effect(() => {
    if (members && online !== members) {
      since = Date.now();
      lookAgain(/ha/);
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

  const known = $derived({
    needsWitness: (status.data ?? []).filter(row => row.type === 'node').length === 2 && (foreseen ?? []).some(one => one.lost.length === 1 && !one.quorate),
    status: status.data,
    ha: ha.data,
    capacity: capacity.at >= since ? capacity.data : undefined,
    notices: notices.data,
    names: new Map(guestsIn(resources.data).map(guest => [String(guest.vmid), guest.name])),
    unprotected: guestsIn(resources.data).filter(guest => guest.status === 'running' && !guest.hastate).length,
  });
  const infrastructure = $derived(
    inspect({
      links: links.data,
      witness: witness.data,
      clocks: clocks.data,
      certificates: new Map(certificates.answers.map((answer, index) => [there[index], answer.data ?? []])),
      storages: resources.data && storagesIn(resources.data).filter(storage => there.includes(storage.node)),
      now: Math.round(now / MINUTE_MS) * 60,
    }),
  );
  const troubles = $derived([...attention(known), ...infrastructure.notices]);
  const found = $derived(status.data && verdict(known, troubles.length));
  // Rendered together, so that the layout does not shift when a response arrives.
  const ready = $derived([status, ha, notices].every(answer => answer.data !== undefined || answer.error));
  const last = $derived(losses(ledgers.data ?? [])[0]);
  const age = $derived(now - status.at);
</script>

{#snippet add()}
  {#if inCluster}
    <button class="link" onclick={() => open(AddNode, {})}>{t('Add a node')}</button>
  {:else if status.data}
    <button class="link" onclick={() => open(CreateCluster, {})}>{t('Create a cluster')}</button> · <button class="link" onclick={() => open(JoinCluster, {})}>{t('Join a cluster')}</button>
  {/if}
{/snippet}

<div class="verdict">
  {#if found}
    <Ring online={found.online} />
    <div><h1 aria-live="polite">{found.sentence}</h1><p>{capital(found.detail)}</p></div>
    <p class="age" class:warn={age > STALE_MS}>{age > STALE_MS ? t('updated {n}\u00a0s ago', { n: Math.round(age / 1000) }) : t('live')}</p>
  {:else}
    {#if status.error}<Icon shape="warn" tone="warn" />{:else}<span class="ring-room"></span>{/if}
    <div><h1>{status.error ? t('Only part of the cluster status is available.') : '\u00a0'}</h1><p>{capital(status.error?.message ?? '\u00a0')}</p></div>
  {/if}
</div>
{#if !ready}
  <Awaited of={status.data ? ha : status} />
{:else}
  <div class="stack">
    <Notices notices={troubles} />
    <div class="columns c-main">
      <Section title={t('Nodes')} end={isRoot ? add : undefined}>
        <Awaited of={resources} />
        {#if resources.data}<Nodes resources={resources.data} forecasts={foreseen} />{/if}
        {#if last}<p class="last dim">{t('Last incident:')} <a href={incident(last.node, last.at / 1000)}>{t('{node} failed, {when}', { node: last.node, when: moment(last.at / 1000) })}</a></p>{/if}
      </Section>
      <Checks status={ha} facts={infrastructure.facts} />
    </div>
  </div>
{/if}
