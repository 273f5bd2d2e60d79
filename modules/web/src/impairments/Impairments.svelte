<script lang="ts">
  // The state of each node, and the actions for impaired ones.
  import { live, type Answer } from '../api/live.svelte';
  import { open } from '../frame/dialogs.svelte';
  import { mayChange } from '../ha/ha';
  import Problem from '../ha/Problem.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import type { Column } from '../ui/columns';
  import { say, sayEach } from '../ui/messages';
  import Section from '../ui/Section.svelte';
  import Table from '../ui/Table.svelte';
  import { t } from '../ui/words';
  import { choiceWord, isAction, stateWord, type NodeImpairments, type Overview, type Setting, type Settings } from './impairments';
  import SettingsDialog from './SettingsDialog.svelte';

  const { overview }: { overview: Answer<Overview> } = $props();

  const settings = live<Settings>(() => '/cluster/ha/quorate/impairments/options', 15);

  const ofNodes: Column<NodeImpairments>[] = [
    { id: 'node', label: t('Node'), text: row => row.node },
    { id: 'state', label: t('State'), text: row => stateWord(overview.stale || overview.error ? 'unknown' : row.state) },
    { id: 'notes', label: t('Not monitored'), text: row => sayEach(row, 'notes').join(' ') },
  ];
  const ofSettings: Column<Setting>[] = [
    { id: 'setting', label: t('Setting'), text: row => say(row, 'description') },
    { id: 'value', label: t('Value'), text: row => choiceWord(row.value) },
  ];

  const edit = () => settings.data && open(SettingsDialog, { settings: settings.data });
</script>

{#snippet notes(row: NodeImpairments)}{#each sayEach(row, 'notes') as note, index (index)}<Problem text={note} />{/each}{/snippet}
{#snippet end()}{#if mayChange() && settings.data}<button class="link" onclick={edit}>{t('Edit…')}</button>{/if}{/snippet}

<Section title={t('Nodes')}>
  <Awaited of={overview} />
  {#if overview.data}<Table
      name="impairments"
      label={t('Nodes')}
      rows={overview.data.nodes}
      key={row => row.node}
      columns={ofNodes}
      cells={{ notes }}
    />{/if}
</Section>
<Section title={t('Settings for impaired nodes')} {end}>
  <Awaited of={settings} />
  {#if settings.data}
    <Table
      name="impairment-settings"
      label={t('Settings for impaired nodes')}
      rows={settings.data.options.filter(isAction)}
      key={row => row.key}
      columns={ofSettings}
    />
    {#each [...sayEach(settings.data, 'problems'), ...sayEach(settings.data, 'notes')] as text, index (index)}<Problem {text} />{/each}
  {/if}
</Section>
