<script lang="ts">
  // Below every page: the running and the latest tasks, or the cluster log.
  import { live, type Answer } from '../api/live.svelte';
  import { nodesTime } from '../api/request';
  import { cluster } from '../frame/clusterState.svelte';
  import Failures from '../frame/Failures.svelte';
  import { lateMessages } from '../frame/messages.svelte';
  import { place } from '../frame/place.svelte';
  import { guestsIn, onlineIn, type Resource } from '../guests/guests';
  import Awaited from '../ui/Awaited.svelte';
  import Icon from '../ui/Icon.svelte';
  import { preference } from '../ui/preference.svelte';
  import { n, t } from '../ui/words';
  import DrawerLog from './DrawerLog.svelte';
  import DrawerTask from './DrawerTask.svelte';
  import { nameOf, newest, tally, type Task } from './tasks';

  const { resources }: { resources: Answer<Resource[]> } = $props();

  const tasks = live<Task[]>(() => '/cluster/tasks', 3);
  const folded = preference<boolean>('drawer-folded', matchMedia('(max-width: 719px), (max-height: 740px)').matches);
  let showsLog = $state(false);
  let narrowed = $state(false);

  const guests = $derived(guestsIn(resources.data));
  const online = $derived(new Set(onlineIn(resources.data).map(row => row.node)));
  const isReachable = (task: Task) => cluster().connected && (!resources.data || online.has(task.node));

  /** The guest or node whose page is open. */
  const subject = $derived(['guest', 'node'].includes(place().page) ? place().id : '');
  const own = $derived(
    (tasks.data ?? []).filter(task => !narrowed || !subject || (place().page === 'guest' ? task.id : task.node) === subject),
  );
  const { running, consoles, failed } = $derived(
    tally(
      own.filter(task => task.endtime || isReachable(task)),
      new Date(nodesTime(tasks.at)),
    ),
  );

  function choose(log: boolean) {
    showsLog = log;
    folded.value = false;
  }
</script>

<section class="drawer" aria-label={t('Recent tasks')}>
  <header>
    <button class="link tab" aria-pressed={!showsLog} onclick={() => choose(false)}>{t('Tasks')}</button>
    <button class="link tab" aria-pressed={showsLog} onclick={() => choose(true)}>{t('Cluster log')}</button>
    {#if subject && !showsLog && !folded.value}<label class="check dim not-phone">
        <input type="checkbox" bind:checked={narrowed} />{t('Only {name}', { name: subject })}
      </label>{/if}
    <span class="counts dim cut">
      {#if tasks.data && !tasks.stale}
        {#if running || !consoles}<span class={{ 'not-phone': failed > 0 }}>
            {n(running, '{n} task running', '{n} tasks running')}
          </span>{/if}
        {#if consoles}<span class={{ 'not-phone': failed + running > 0 }}>{n(consoles, '{n} console open', '{n} consoles open')}</span>{/if}
        {#if failed}<a class="bad" href="#/tasks?status=failed">{n(failed, '{n} task failed today', '{n} tasks failed today')}</a>{/if}
      {/if}
    </span>
    <a class="not-phone" href={showsLog ? '#/tasks/log' : '#/tasks'} data-key="t">{t('Show all')}</a>
    <button
      class={['button is-bare', { 'is-folded': folded.value }]}
      aria-expanded={!folded.value}
      aria-label={folded.value ? t('Expand the drawer') : t('Collapse the drawer')}
      onclick={() => (folded.value = !folded.value)}
    >
      <Icon shape="down" />
    </button>
  </header>
  <Failures failures={lateMessages()} />
  {#if !folded.value}
    <div class={['rows', { 'is-stale': resources.stale }]}>
      {#if showsLog}
        <DrawerLog />
      {:else}
        <Awaited of={tasks} rows={1} />
        {#each newest(own) as task (task.upid)}<DrawerTask {task} guest={nameOf(guests, task.id)} reachable={isReachable(task)} />{/each}
        {#if tasks.data && !own.length}<p class="dim">{t('No tasks yet.')}</p>{/if}
      {/if}
    </div>
  {/if}
</section>

<style>
  .drawer {
    grid-area: drawer;
    min-inline-size: 0;
    background: var(--surface);
    border-block-start: 1px solid var(--line);
  }
  header {
    display: flex;
    align-items: center;
    gap: var(--s-4);
    padding-inline: var(--s-5) var(--s-3);
    white-space: nowrap;
  }
  .tab {
    flex: none;
    min-block-size: var(--control);
    color: var(--text-2);
  }
  .tab[aria-pressed='true'] {
    color: var(--text);
    font-weight: 600;
  }
  .counts {
    display: flex;
    gap: var(--s-4);
    margin-inline-start: auto;
  }
  .counts > * {
    min-inline-size: 0;
  }
  .is-bare {
    flex: none;
  }
  .is-folded :global(.icon) {
    rotate: 180deg;
  }
  /* room for three is reserved, so that the layout does not shift */
  .rows {
    block-size: calc(3 * var(--row));
    overflow: auto;
    scrollbar-width: thin;
  }
  .rows > :global(:is(p, .awaited)) {
    padding: var(--s-1) var(--s-5);
  }

  @media (max-width: 719px) {
    header {
      gap: var(--s-3);
      padding-inline: var(--s-4) 0;
      font-size: var(--t-s);
    }
    .counts {
      white-space: normal;
      line-height: 1.1;
      text-align: end;
    }
  }
</style>
