<script lang="ts">
  // Which nodes can fail together.
  import { live } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import { confirm, open } from '../frame/dialogs.svelte';
  import { address } from '../frame/route';
  import Awaited from '../ui/Awaited.svelte';
  import type { Column } from '../ui/columns';
  import { say } from '../ui/messages';
  import Section from '../ui/Section.svelte';
  import Table from '../ui/Table.svelte';
  import { list, t } from '../ui/words';
  import { changed, mayChange, split, type Site } from './ha';
  import Problem from './Problem.svelte';
  import SiteDialog from './SiteDialog.svelte';

  const { nodes }: { nodes: string[] } = $props();

  const sites = live<Site[]>(() => '/cluster/ha/quorate/sites', 15);
  const rows = $derived((sites.data ?? []).filter(row => row.site));

  const columns: Column<Site>[] = [
    { id: 'site', label: t('Site'), text: row => row.site ?? '' },
    { id: 'nodes', label: t('Nodes'), text: row => list(split(row.nodes)) },
  ];

  /** A node belongs to one site at most. */
  const edit = (site?: Site) =>
    open(SiteDialog, {
      site,
      nodes: nodes.filter(node => !rows.some(other => other.site !== site?.site && split(other.nodes).includes(node))),
    });
  const remove = ({ site = '' }: Site) =>
    confirm({
      title: t('Remove the site {site}', { site }),
      text: t('Its nodes stay in the cluster, but HA no longer assumes that they can fail together.'),
      action: t('Remove'),
      run: () => call('DELETE', `/cluster/ha/quorate/sites/${encodeURIComponent(site)}`).then(changed),
    });
  const actions = (row: Site) => [
    { label: t('Simulate its failure'), run: () => (location.hash = address('what-if', { lose: row.nodes ?? '' })) },
    ...(mayChange()
      ? [
          { label: t('Edit…'), run: () => edit(row) },
          { label: t('Remove…'), danger: true, run: () => remove(row) },
        ]
      : []),
  ];
</script>

{#snippet end()}{#if mayChange() && sites.data}<button class="button is-main" onclick={() => edit()}>
      {t('Add a site')}
    </button>{/if}{/snippet}

<Section title={t('Sites')} {end}>
  <Awaited of={sites} />
  {#if sites.data && !rows.length}<p class="empty">
      {t('No sites. A site is a group of nodes that can fail together, such as a room or a rack.')}
    </p>{/if}
  {#if rows.length}<Table name="ha-sites" label={t('Sites')} {rows} key={row => row.site ?? ''} {columns} {actions} />{/if}
  {#each sites.data ?? [] as row, index (index)}<Problem text={say(row, 'problem')} />{/each}
</Section>
