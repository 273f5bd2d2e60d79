<script lang="ts">
  // One VM or container: its head, its running tasks and its tabs.
  import { live, type Answer } from '../api/live.svelte';
  import Findings from '../overview/Findings.svelte';
  import Running from '../tasks/Running.svelte';
  import type { Task } from '../tasks/tasks';
  import Awaited from '../ui/Awaited.svelte';
  import Lazy from '../ui/Lazy.svelte';
  import Tabs from '../ui/Tabs.svelte';
  import { t } from '../ui/words';
  import { guestsIn, isOffline, isRestoring, label, pathOf, type Resource } from './guests';
  import Head from './Head.svelte';
  import { holdWhileLeaving, isMigrating } from './migration';
  import Offline from './Offline.svelte';
  import Ownership from './Ownership.svelte';
  import { tabsOf } from './tabs';

  const { resources, id, tab }: { resources: Answer<Resource[]>; id: string; tab: string } = $props();

  const liveRestore = () => import('../backup/LiveRestore.svelte');

  const guest = $derived(guestsIn(resources.data).find(each => String(each.vmid) === id));
  const offline = $derived(guest !== undefined && isOffline(guest, resources.data));
  const tabs = $derived(guest ? tabsOf(guest) : []);
  const shown = $derived(tabs.find(each => each.id === tab.split('/')[0]) ?? tabs[0]);

  const tasks = live<Task[]>(() => '/cluster/tasks', 3);
  /** An open console is a task, but does not make the guest busy. */
  const running = $derived(offline ? [] : (tasks.data ?? []).filter(task => task.id === id && !task.endtime && !/proxy$/.test(task.type)));

  /** The path at which the guest can cease to exist at any moment. */
  const leaving = $derived(
    guest && (isMigrating(guest, tasks.data) || running.some(task => task.type.endsWith('destroy'))) ? pathOf(guest) : '',
  );

  $effect(() => (leaving ? holdWhileLeaving(leaving) : undefined));
</script>

{#if guest}
  <Head {guest} {offline} />
  <Tabs base="guest/{id}" label={label(guest)} current={shown.id} tabs={tabs.map(each => ({ id: each.id, label: each.label() }))} />
  {#each running as task (task.upid)}<Running {task} name={guest.name} />{/each}
  {#if offline}<Offline {guest} />{:else if isRestoring(guest)}<Lazy
      load={liveRestore}
      properties={{ guest, resources: resources.data ?? [] }}
    />{/if}
  {#if guest.status === 'stopped' && !guest.template}<Ownership vmid={guest.vmid} />{/if}
  {#if shown.id === ''}<Findings vmid={id} />{/if}
  {#if !offline || shown.offline}<Lazy load={shown.load} properties={{ guest, resources }} />{/if}
{:else}
  <h1 class="unseen">{t('Guest {id}', { id })}</h1>
  <Awaited of={resources} rows={8} />
  {#if resources.data}<p class="empty">
      {t('Guest {id} does not exist, or you do not have permission to view it.', { id })} <a href="#/guests">{t('All guests')}</a>
    </p>{/if}
{/if}
