<script lang="ts">
  // High availability: its state, and a tab for each part of its configuration.
  import { live, type Answer } from '../api/live.svelte';
  import { cluster } from '../frame/clusterState.svelte';
  import { guestsIn, nodesIn, type Resource } from '../guests/guests';
  import Fencing from '../fencing/Fencing.svelte';
  import type { Overview } from '../impairments/impairments';
  import Impairments from '../impairments/Impairments.svelte';
  import NodeNotices from '../impairments/NodeNotices.svelte';
  import Icon from '../ui/Icon.svelte';
  import Tabs from '../ui/Tabs.svelte';
  import { moment } from '../ui/units';
  import { t } from '../ui/words';
  import { arm, disarm } from './arming';
  import ByDefault from './ByDefault.svelte';
  import { bySid, mayChange, type HaResource } from './ha';
  import Probes from './Probes.svelte';
  import Resources from './Resources.svelte';
  import Rules from './Rules.svelte';
  import Sites from './Sites.svelte';
  import StartOrder from './StartOrder.svelte';
  import { doubt, rowOf, type StatusRow } from './status';

  const { resources, id }: { resources: Answer<Resource[]>; id: string } = $props();

  const tabs = [
    { id: '', label: t('Resources') },
    { id: 'default', label: t('HA by default') },
    { id: 'rules', label: t('Rules') },
    { id: 'order', label: t('Start order') },
    { id: 'probes', label: t('Health checks') },
    { id: 'impairments', label: t('Impairments') },
    { id: 'fencing', label: t('Fencing') },
    { id: 'sites', label: t('Sites') },
  ];

  const configured = live<HaResource[]>(() => '/cluster/ha/resources', 5);
  const status = live<StatusRow[]>(() => '/cluster/ha/status/current', 3);
  const overview = live<Overview>(() => '/cluster/ha/quorate/impairments', 5);

  const tab = $derived(tabs.some(each => each.id === id) ? id : '');
  const guests = $derived(bySid(guestsIn(resources.data)));
  const managed = $derived((configured.data ?? []).flatMap(({ sid }) => guests.get(sid) ?? []));
  const nodes = $derived(nodesIn(resources.data).map(row => row.node));
  const unsure = $derived(status.data ? doubt(status.data, Boolean(status.stale) || !cluster().connected, cluster().quorate) : '');
  const fencing = $derived(rowOf(status.data, 'fencing'));
  const disarmed = $derived(/^disarm/.test(fencing?.['armed-state'] ?? ''));
</script>

<div class="head">
  <h1>{t('High availability')}</h1>
  {#if disarmed}<span class="badge is-warn">
      {fencing?.['armed-again'] ? t('disarmed until {time}', { time: moment(fencing['armed-again']) }) : t('disarmed')}
    </span>{/if}
  {#if mayChange() && fencing}
    <div class="actions">
      {#if disarmed}
        <button class="button is-main" onclick={arm}>{t('Arm HA…')}</button>
      {:else}
        <button class="button" onclick={disarm}>{t('Disarm HA…')}</button>
      {/if}
    </div>
  {/if}
</div>
<Tabs base="ha" {tabs} current={tab} label={t('High availability')} />
<div class="stack">
  {#if unsure && configured.data?.length && (tab === '' || tab === 'probes')}
    <section class="notice">
      <Icon shape="unknown" />
      <h2>{t('The state of the HA resources is unknown')}</h2>
      <p class="text">{unsure}</p>
    </section>
  {/if}
  {#if tab === '' || tab === 'impairments'}
    {#each overview.data?.nodes ?? [] as entry (entry.node)}<NodeNotices {entry} {guests} />{/each}
  {/if}
  {#if tab === 'rules'}
    <Rules {guests} {managed} {nodes} />
  {:else if tab === 'default'}
    <ByDefault {guests} />
  {:else if tab === 'order'}
    <StartOrder {guests} {managed} />
  {:else if tab === 'probes'}
    <Probes {guests} {managed} status={unsure ? undefined : status.data} />
  {:else if tab === 'impairments'}
    <Impairments {overview} />
  {:else if tab === 'fencing'}
    <Fencing nodes={nodesIn(resources.data)} />
  {:else if tab === 'sites'}
    <Sites {nodes} />
  {:else}
    <Resources {guests} {configured} {status} unsure={Boolean(unsure)} />
  {/if}
</div>
