<script lang="ts">
  // Everything between this cluster and others.
  import type { RemoteRow } from '../api/answers';
  import { live, type Answer } from '../api/live.svelte';
  import type { Resource } from '../guests/guests';
  import Findings from '../overview/Findings.svelte';
  import Tabs from '../ui/Tabs.svelte';
  import { t } from '../ui/words';
  import Claims from './Claims.svelte';
  import Jobs from './Jobs.svelte';
  import Plans from './Plans.svelte';
  import Remotes from './Remotes.svelte';
  import Replicas from './Replicas.svelte';

  const { resources, id }: { resources: Answer<Resource[]>; id: string } = $props();

  const tabs = [
    { id: '', label: t('Remotes') },
    { id: 'replication', label: t('Replication') },
    { id: 'plans', label: t('Recovery plans') },
  ];
  const tab = $derived(tabs.some(each => each.id === id) ? id : '');
  const remotes = live<RemoteRow[]>(() => '/cluster/remotes', 10);
  const targets = $derived((remotes.data ?? []).filter(each => each.sends).map(each => each.remote));
</script>

<div class="head"><h1>{t('Second cluster')}</h1></div>
<Tabs base="remote" {tabs} current={tab} label={t('Second cluster')} />
<div class="stack">
  {#if tab === 'plans'}
    <Findings check="recovery-plans" />
    <Plans {targets} />
  {:else if tab === 'replication'}
    <Findings check="remote-replicas" />
    <Jobs {targets} resources={resources.data ?? []} />
    <Replicas />
  {:else}
    <Findings check="ownership" />
    <Remotes {remotes} />
    <Claims resources={resources.data ?? []} />
  {/if}
</div>
