<script lang="ts">
  // The recorded node failures, losses of quorum, evacuations and quarantines.
  import { live } from '../api/live.svelte';
  import { cluster } from '../frame/clusterState.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import type { Column } from '../ui/columns';
  import Icon from '../ui/Icon.svelte';
  import Table from '../ui/Table.svelte';
  import { moment } from '../ui/units';
  import { list, t } from '../ui/words';
  import { cause, outcome, type Incident } from './incident';

  const incidents = live<Incident[]>(() => '/cluster/quorate/incidents', 5);

  const columns: Column<Incident>[] = [
    { id: 'incident', label: t('Incident'), text: cause, order: row => row.number },
    { id: 'time', label: t('Start time'), text: row => moment(row.lost), order: row => row.lost },
    { id: 'nodes', label: t('Failed nodes'), text: row => (row.holds?.only ? '' : list(row.nodes.map(({ node }) => node))) },
    { id: 'outcome', label: t('Guests'), text: outcome },
    { id: 'state', label: t('State'), text: row => (row.open ? t('ongoing') : t('closed')) },
  ];
</script>

{#snippet incident(row: Incident)}<span class="dim num">#{row.number}</span>
  <a class="name" href="#/incident/{row.number}">{cause(row)}</a>{/snippet}
{#snippet current(row: Incident)}{#if row.open}<Icon shape="warn" tone="warn" /> {t('ongoing')}{:else}{t('closed')}{/if}{/snippet}

<div class="head"><h1>{t('Incidents')}</h1></div>
<div>
  {#if cluster().quorate === false}<p class="failure">
      <Icon shape="warn" tone="bad" /> <span>{t('This node has no quorum now. The outage is recorded here once quorum returns.')}</span>
    </p>{/if}
  <Awaited of={incidents} rows={5} />
  {#if incidents.data?.length === 0}<p class="empty">
      {t('No incidents are recorded. Each node failure and loss of quorum is listed here with its timeline.')}
    </p>{/if}
  {#if incidents.data?.length}<Table
      name="incidents"
      label={t('Incidents')}
      rows={incidents.data}
      key={row => String(row.number)}
      {columns}
      cells={{ incident, state: current }}
    />{/if}
</div>
