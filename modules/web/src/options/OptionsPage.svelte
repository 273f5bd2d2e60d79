<script lang="ts">
  // The settings of the whole cluster.
  import type { Answer } from '../api/live.svelte';
  import { may } from '../api/session.svelte';
  import type { Resource } from '../guests/guests';
  import Tabs from '../ui/Tabs.svelte';
  import { t } from '../ui/words';
  import CorosyncLinks from './CorosyncLinks.svelte';
  import Datacenter from './Datacenter.svelte';
  import Mappings from './Mappings.svelte';
  import MetricServers from './MetricServers.svelte';

  const { resources, id }: { resources: Answer<Resource[]>; id: string } = $props();

  const tabs = [
    { id: '', label: t('General') },
    ...(['Mapping.Audit', 'Mapping.Use', 'Mapping.Modify'].some(may) ? [{ id: 'mappings', label: t('Resource mappings') }] : []),
    { id: 'metrics', label: t('Metric servers') },
    { id: 'links', label: t('Corosync links') },
  ];
</script>

<div class="head"><h1>{t('Datacenter options')}</h1></div>
<Tabs base="options" {tabs} current={id} label={t('Datacenter options')} />
{#if id === 'mappings'}
  {#each ['pci', 'usb', 'dir'] as const as kind (kind)}<Mappings {kind} {resources} />{/each}
{:else if id === 'metrics'}
  <MetricServers />
{:else if id === 'links'}
  <CorosyncLinks />
{:else}
  <Datacenter />
{/if}
