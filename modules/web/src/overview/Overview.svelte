<script lang="ts">
  // The first page: the server's verdict and findings, then nodes, storages, backups and guests.
  import { live, type Answer } from '../api/live.svelte';
  import { isRoot } from '../api/session.svelte';
  import { cluster } from '../frame/clusterState.svelte';
  import { openLazily } from '../frame/dialogs.svelte';
  import { guestsIn, type Resource } from '../guests/guests';
  import type { Incident } from '../incidents/incident';
  import Awaited from '../ui/Awaited.svelte';
  import Section from '../ui/Section.svelte';
  import { moment, sizeOf } from '../ui/units';
  import { n, t } from '../ui/words';
  import Busiest from './Busiest.svelte';
  import Failover from './Failover.svelte';
  import { health } from './health.svelte';
  import Hidden from './Hidden.svelte';
  import LastBackups from './LastBackups.svelte';
  import MainChecks from './MainChecks.svelte';
  import Nodes from './Nodes.svelte';
  import type { ClusterStatusRow } from '../api/answers';
  import StorageUse from './StorageUse.svelte';
  import { partsOf } from './totals';
  import Trend from './Trend.svelte';
  import Verdict from './Verdict.svelte';

  const { resources }: { resources: Answer<Resource[]> } = $props();

  const checked = health();
  const status = live<ClusterStatusRow[]>(() => '/cluster/status', 3);
  const inCluster = $derived(status.data?.some(row => row.type === 'cluster'));
  const incidents = live<Incident[]>(() => (inCluster ? '/cluster/quorate/incidents' : ''), 30);
  const degraded = $derived(cluster().quorate && status.data?.some(row => row.type === 'node' && !row.online));
  const failovers = live<Incident[]>(() => (degraded ? '/cluster/quorate/incidents' : ''), 3);
  /** The report may tell a lost quorum before the cluster's status does. */
  const halted = $derived(checked.findings().some(finding => finding.id === 'quorum/lost'));
  const parts = $derived(partsOf(resources.data));
  const last = $derived(incidents.data?.at(0));

  const withoutHa = $derived(inCluster ? guestsIn(resources.data).filter(guest => guest.status === 'running' && !guest.hastate).length : 0);
</script>

{#snippet membership()}
  {#if last}{t('Last incident:')} <a class="incident" href="#/incident/{last.number}">{moment(last.time)}</a>{/if}
  {#if isRoot() && status.data}
    {last ? '·' : ''}
    {#if inCluster}
      <button class="link" onclick={() => openLazily(() => import('../nodes/AddNode.svelte'), {})}>{t('Add a node')}</button>
    {:else}
      <button class="link" onclick={() => openLazily(() => import('../nodes/CreateCluster.svelte'), {})}>{t('Create a cluster')}</button> ·
      <button class="link" onclick={() => openLazily(() => import('../nodes/JoinCluster.svelte'), {})}>{t('Join a cluster')}</button>
    {/if}
  {/if}
{/snippet}

<Verdict
  more={withoutHa
    ? n(
        withoutHa,
        '{n}\u00a0running guest is not managed by HA and would not fail over.',
        '{n}\u00a0running guests are not managed by HA and would not fail over.',
      )
    : ''}
>
  {#each failovers.stale || halted ? [] : failovers.data as incident (incident.number)}<Failover {incident} />{/each}
</Verdict>
<div class="stack">
  <Hidden count={checked.report?.hidden} />
  {#if resources.data}<div class="trends">
      <Trend title={t('CPU')} parts={parts.cpu} atMs={resources.at} about={(_, cores) => n(cores, '{n} core', '{n} cores')} />
      <Trend title={t('Memory')} parts={parts.memory} atMs={resources.at} about={sizeOf} />
      <Trend title={t('Storage')} parts={parts.storage} atMs={resources.at} about={sizeOf} />
    </div>{/if}
  <div class="columns c-main">
    <div class="stack">
      <Section title={t('Nodes')} end={membership}>
        <Awaited of={resources} />
        {#if resources.data}<Nodes {resources} />{/if}
      </Section>
      <StorageUse {resources} />

      <Busiest {resources} />
    </div>
    <div class="stack">
      <MainChecks />
      <LastBackups />
    </div>
  </div>
</div>

<style>
  .trends {
    --plot-height: 84px;
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(220px, 1fr));
    gap: var(--gutter);
  }
  .incident {
    text-decoration: underline;
  }
</style>
