<script lang="ts">
  // One guest: status, placement, hardware and tasks.
  import { live, type Answer } from '../api/live.svelte';
  import Charts from '../charts/Charts.svelte';
  import Running from '../tasks/Running.svelte';
  import TaskTable from '../tasks/TaskTable.svelte';
  import { merged, type Task } from '../tasks/tasks';
  import Awaited from '../ui/Awaited.svelte';
  import Lazy from '../ui/Lazy.svelte';
  import Tabs from '../ui/Tabs.svelte';
  import Section from '../ui/Section.svelte';
  import { t } from '../ui/words';
  import Changes from './Changes.svelte';
  import { guestsIn, type Resource } from './guests';
  import { hasAgent, type Config } from './hardware';
  import Hardware from './Hardware.svelte';
  import Head from './Head.svelte';
  import Inside from './Inside.svelte';
  import Notes from './Notes.svelte';
  import Snapshots from './Snapshots.svelte';
  import { tabsOf } from './tabs';
  import Why, { type Reasons } from './Why.svelte';

  const { resources, id, tab }: { resources: Answer<Resource[]>; id: string; tab: string } = $props();

  const TASKS = 10;

  const guest = $derived(guestsIn(resources.data).find(each => String(each.vmid) === id));
  const isVm = $derived(guest?.type === 'qemu');
  const node = $derived(guest ? `/nodes/${guest.node}` : '');
  const config = live<Config>(() => (isVm ? `${node}/qemu/${id}/config` : ''), 10);
  const why = live<Reasons>(() => (guest ? `/cluster/ha/quorate/why/${isVm ? 'vm' : 'ct'}:${id}` : ''), 5);
  const here = live<Task[]>(() => (guest ? `${node}/tasks?vmid=${id}&source=all&limit=${TASKS}` : ''), 5);
  const everywhere = live<Task[]>(() => '/cluster/tasks', 3);
  /** An open console is a task, but does not make the guest busy. */
  const now = $derived((everywhere.data ?? []).filter(task => task.id === id && !task.endtime && !/proxy$/.test(task.type)));
</script>

{#if !guest}
  <Awaited of={resources} rows={8} />
  {#if resources.data}<p class="empty">{t('Guest {id} does not exist, or you do not have permission to view it.', { id })} <a href="#/guests">{t('All guests')}</a></p>{/if}
{:else}
  {@const tabs = tabsOf(guest)}
  {@const shown = tabs.find(each => each.id === tab)}
  <Head {guest} />
  <Tabs base="guest/{id}" label={guest.name} current={tab} tabs={[{ id: '', label: t('Summary') }, ...tabs.map(each => ({ id: each.id, label: each.label() }))]} />
  {#if shown}<Lazy load={shown.load} properties={{ guest, resources }} />{:else}
  {#each now as task (task.upid)}<Running {task} name={guest.name} />{/each}
  {#if isVm && !guest.template}<Charts id={guest.id} path="{node}/qemu/{id}" total={guest.maxmem} busy={guest.status === 'running'} />{/if}
  <div class="columns c-2">
    <div class="stack">
      {#if isVm}
        {#if config.data}
          {#if guest.status === 'running' && hasAgent(config.data)}<Inside {guest} />{/if}
          <Hardware {guest} config={config.data} />
        {:else}<Section title={t('Hardware')}><Awaited of={config} rows={8} /></Section>{/if}
      {:else}
        <p class="empty">{t('The console cannot change containers. Use the command pct.')}</p>
      {/if}
    </div>
    <div class="stack">
      <Section title={t('Placement on {node}', { node: guest.node })}>
        <Awaited of={why} rows={5} />
        {#if why.data}<Why why={why.data} />{/if}
      </Section>
      {#if isVm && !guest.template}<Snapshots {guest} />{/if}
      {#if config.data}<Notes {guest} config={config.data} />{/if}
    </div>
  </div>
  {#if config.data}<Changes {guest} config={config.data} />{/if}
  <Section title={t('Recent tasks')}>
    <Awaited of={here} />
    {#if here.data}<TaskTable tasks={merged(here.data, everywhere.data ?? [], id).slice(0, TASKS)} {resources} />{/if}
  </Section>
  {/if}
{/if}
