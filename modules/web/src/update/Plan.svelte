<script lang="ts">
  // What the server would do with the chosen options, and what prevents it.
  import type { Values } from '../api/edit';
  import { live, lookAgain, type Answer } from '../api/live.svelte';
  import { guestsIn, nodesIn, type Resource } from '../guests/guests';
  import type { Column } from '../ui/columns';
  import Icon from '../ui/Icon.svelte';
  import Section from '../ui/Section.svelte';
  import TableSection from '../ui/TableSection.svelte';
  import { codedEach, translated, type Coded } from '../ui/messages';
  import { capital, n, t, yesNo } from '../ui/words';
  import { described, editOptions, planQuery, start } from './options';
  import type { Plan, PlannedGuest, PlannedNode } from './update';

  const { resources }: { resources: Answer<Resource[]> } = $props();

  let options = $state.raw<Values>({});
  const plan = live<Plan>(() => `/cluster/quorate/update/plan?${planQuery(options)}`, 120);
  const nodes = $derived(nodesIn(resources.data).map(row => row.node));
  const guests = $derived(guestsIn(resources.data));
  const installs = $derived(options.kind !== 'reboot');
  const packagesOf = (each: PlannedNode) => (installs ? each.packages : []);

  /** The advice to use a command's option is replaced by a button. */
  const problem = (obstacle: Coded) => (obstacle.code === 'update.plan.needs-stop' ? (obstacle.args.problem as Coded) : obstacle);
  const obstacles = $derived(codedEach(plan.data ?? {}, 'obstacles').map(obstacle => capital(translated(problem(obstacle)))));
  const refuses = $derived(plan.data?.nodes.some(each => each.guests.some(guest => guest.action === 'refuse')));

  const ACTIONS = {
    migrate: '',
    'restart-migrate': t('is restarted twice'),
    stop: t('is shut down meanwhile'),
    refuse: t('cannot migrate'),
  };
  const guestLine = (guest: PlannedGuest) =>
    `${guests.find(each => each.vmid === guest.vmid)?.name ?? ''} (${guest.vmid}) ${ACTIONS[guest.action]}`;

  function guestLines(each: PlannedNode) {
    const migrating = each.guests.filter(guest => guest.action === 'migrate').length;
    return [
      ...(migrating ? [n(migrating, '{n} VM migrates live', '{n} VMs migrate live')] : []),
      ...each.guests.filter(guest => guest.action !== 'migrate').map(guestLine),
    ];
  }

  const columns: Column<PlannedNode>[] = [
    { id: 'node', label: t('Node'), text: each => each.node },
    {
      id: 'packages',
      label: t('Packages'),
      text: each =>
        packagesOf(each)
          .map(change => change.name)
          .join(', '),
      order: each => each.packages.length,
    },
    { id: 'reboot', label: t('Reboot'), text: each => yesNo(each.reboot) },
    { id: 'guests', label: t('Guests'), text: each => guestLines(each).join('; ') },
  ];
</script>

{#snippet node(each: PlannedNode)}<a class="name" href="#/node/{each.node}/updates">{each.node}</a>{/snippet}
{#snippet lines(each: PlannedNode)}{#each guestLines(each) as line (line)}<p>{line}</p>{/each}{/snippet}
{#snippet packages(each: PlannedNode)}
  {#if packagesOf(each).length}
    <details>
      <summary>{n(each.packages.length, '{n} package', '{n} packages')}</summary>
      {#each each.packages as change (change.name)}<p>
          {change.name} <span class="dim">{change.old} → {change.new || t('removed')}</span>
        </p>{/each}
    </details>
  {:else}<span class="dim">{t('No packages')}</span>{/if}
{/snippet}

{#if obstacles.length}
  <section class="notice">
    <Icon shape="warn" word={t('needs attention')} />
    <h2>{t('The run cannot start now')}</h2>
    {#each obstacles as obstacle, index (index)}<p class="text">{obstacle}</p>{/each}
    {#if refuses}<p class="text">
        <button class="link" onclick={() => (options = { ...options, unmovable: 'stop' })}>
          {t('Plan to shut down the guests that cannot migrate')}
        </button>
      </p>{/if}
  </section>
{/if}
<div class="columns c-main">
  <div class="stack">
    <TableSection
      name="update-plan"
      title={t('Plan')}
      of={plan}
      rows={plan.data?.nodes}
      key={each => each.node}
      {columns}
      cells={{ node, packages, guests: lines }}
      primary={false}
      buttons={[{ label: t('Check again'), run: () => lookAgain(/update\/plan/) }]}
      empty={t('No node has reported its state.')}
    />
    {#if installs}<p class="dim">
        {t('The plan uses the nodes’ present package lists. The run refreshes them first, and may find more packages.')}
      </p>{/if}
    <p>
      <button class="button is-main" onclick={() => start(options, options.nodes?.split(',') ?? nodes)}>
        {installs ? t('Start the rolling update…') : t('Start the rolling reboot…')}
      </button>
    </p>
  </div>
  <Section title={t('Options')}>
    {#snippet end()}<button class="link" onclick={() => editOptions(nodes, options, chosen => (options = chosen))}>
        {t('Edit')}
      </button>{/snippet}
    <dl class="props">
      {#each described(options) as [label, value] (label)}<div>
          <dt>{label}</dt>
          <dd>{value}</dd>
        </div>{/each}
    </dl>
  </Section>
</div>

<style>
  summary {
    cursor: pointer;
  }
  details {
    overflow-wrap: anywhere;
  }
  .props {
    grid-template-columns: minmax(0, 2fr) minmax(0, 3fr);
  }
</style>
