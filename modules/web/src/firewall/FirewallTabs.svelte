<script lang="ts">
  // The parts of a firewall, each with its own address.
  import type { Answer } from '../api/live.svelte';
  import { place } from '../frame/place.svelte';
  import type { Resource } from '../guests/guests';
  import Tabs from '../ui/Tabs.svelte';
  import { t } from '../ui/words';
  import Aliases from './Aliases.svelte';
  import Log from './Log.svelte';
  import NamedLists from './NamedLists.svelte';
  import Options from './Options.svelte';
  import Rules from './Rules.svelte';
  import type { Scope } from './scope';
  import Simulate from './Simulate.svelte';

  const { scope, resources }: { scope: Scope; resources: Answer<Resource[]> } = $props();

  const tabs = $derived(
    [
      { id: '', label: t('Rules') },
      { id: 'options', label: t('Options') },
      { id: 'groups', label: t('Security groups'), hidden: scope.kind !== 'cluster' },
      { id: 'aliases', label: t('Aliases'), hidden: scope.kind === 'node' },
      { id: 'ipsets', label: t('IP sets'), hidden: scope.kind === 'node' },
      { id: 'log', label: t('Log'), hidden: !scope.readsLog },
      { id: 'simulate', label: t('Simulate') },
    ].filter(tab => !tab.hidden),
  );
  const wanted = $derived(scope.kind === 'cluster' ? place().id : place().tab.split('/')[1]);
  const current = $derived(tabs.some(tab => tab.id === wanted) ? wanted : '');
</script>

<Tabs base={scope.page} {tabs} {current} label={scope.title} />
{#if current === 'options'}
  <Options {scope} />
{:else if current === 'groups'}
  <NamedLists {scope} kind="groups" />
{:else if current === 'aliases'}
  <Aliases {scope} />
{:else if current === 'ipsets'}
  <NamedLists {scope} kind="ipset" />
{:else if current === 'log'}
  <Log {scope} />
{:else if current === 'simulate'}
  <Simulate {scope} {resources} />
{:else}
  <Rules {scope} />
{/if}
