<script lang="ts">
  // Ceph's health with its remedies, and tabs for its parts.
  import type { CephProblem } from '../api/answers';
  import { live, type Answer } from '../api/live.svelte';
  import { isRoot } from '../api/session.svelte';
  import { cluster } from '../frame/clusterState.svelte';
  import { isOpen, open } from '../frame/dialogs.svelte';
  import { onlineIn, type Resource } from '../guests/guests';
  import Findings from '../overview/Findings.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import Icon from '../ui/Icon.svelte';
  import Tabs from '../ui/Tabs.svelte';
  import { say } from '../ui/messages';
  import { n, t } from '../ui/words';
  import { hasMonitor } from './ceph';
  import Daemons from './Daemons.svelte';
  import FileSystems from './FileSystems.svelte';
  import Flags from './Flags.svelte';
  import Osds from './Osds.svelte';
  import Pools from './Pools.svelte';
  import SetUpCeph from './SetUpCeph.svelte';

  const { resources, id }: { resources: Answer<Resource[]>; id: string } = $props();

  const nodes = $derived(onlineIn(resources.data).map(row => row.node));
  const nearest = $derived(nodes.find(each => each === cluster().node) ?? nodes[0]);

  /** Empty in a cluster without Ceph, where every other request would fail. */
  const config = live<string>(() => (nearest ? `/nodes/${nearest}/ceph/cfg/raw` : ''), 30);
  /** A node without a monitor may lack Ceph's programs. */
  const node = $derived([nearest, ...nodes].find(each => config.data?.includes(`[mon.${each}]`)) ?? nearest);
  /** During the setup, requests hang until a manager runs, and would delay the dialog's own. */
  const isSetUp = $derived(!isOpen(SetUpCeph) && hasMonitor(config.data ?? ''));
  const health = live<CephProblem[]>(() => (isSetUp ? '/cluster/ceph/health' : ''), 10);
  const troubles = $derived(health.error || health.stale ? undefined : health.data);

  const heading = $derived.by(() => {
    if (!troubles) {
      return config.data !== undefined && !isSetUp ? t('Ceph is not set up.') : 'Ceph';
    }
    return troubles.length ? n(troubles.length, 'Ceph reports {n} problem.', 'Ceph reports {n} problems.') : t('Ceph is healthy.');
  });

  const tabs = [
    { id: '', label: t('OSDs and pools') },
    { id: 'monitors', label: t('Monitors and managers') },
    { id: 'cephfs', label: 'CephFS' },
    { id: 'flags', label: t('Flags') },
  ];
</script>

<div class="head"><h1>{heading}</h1></div>
<Awaited of={node ? config : resources} />
{#if config.data !== undefined && !isSetUp}
  <p>
    {t('Ceph replicates guest disks across nodes, so that guests can run on any node. It requires three nodes, each with an unused disk.')}
  </p>
  {#if isRoot()}<p><button class="button is-main" onclick={() => open(SetUpCeph, { nodes })}>{t('Set up Ceph…')}</button></p>{/if}
{:else if isSetUp}
  <Tabs base="ceph" {tabs} current={id} label="Ceph" />
  <Awaited of={health} />
  {#if health.error}<Findings check="ceph" />{/if}
  {#if troubles?.length}
    <div class="notices">
      {#each troubles as trouble (trouble.check)}
        <section class={['notice', { 'is-bad': trouble.severity === 'error' }]}>
          <Icon shape="warn" word={t('needs attention')} />
          <h2>{trouble.summary}</h2>
          <p class="text">{say(trouble, 'remedy')}</p>
        </section>
      {/each}
    </div>
  {/if}
  {#if health.data && !health.error}
    {#if id === 'monitors'}
      <Daemons kind="mon" {node} {nodes} />
      <Daemons kind="mgr" {node} {nodes} />
    {:else if id === 'cephfs'}
      <FileSystems {node} />
      <Daemons kind="mds" {node} {nodes} />
    {:else if id === 'flags'}
      <Flags />
    {:else}
      <Osds {node} {nodes} />
      <Pools {node} />
    {/if}
  {/if}
{/if}
