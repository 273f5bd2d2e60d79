<script lang="ts">
  // The failover forecast for the selected nodes, storages, networks and PDUs.
  import { live, type Answer } from '../api/live.svelte';
  import { cluster } from '../frame/clusterState.svelte';
  import { refine } from '../frame/place.svelte';
  import { guestsIn, nodesIn, type Resource } from '../guests/guests';
  import { bySid, split, type Site } from '../ha/ha';
  import Ring from '../overview/Ring.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import { moment } from '../ui/units';
  import { list, t } from '../ui/words';
  import Components from './Components.svelte';
  import Consequences from './Consequences.svelte';
  import { verdict, votes, type Component, type Forecast } from './forecast';
  import LossImpact from './LossImpact.svelte';

  const { resources, query }: { resources: Answer<Resource[]>; query: URLSearchParams } = $props();

  /** The address of an empty selection. */
  const NONE = '-';

  const all = $derived(nodesIn(resources.data));
  const online = $derived(all.filter(row => row.status === 'online').map(row => row.node));
  const guests = $derived(bySid(guestsIn(resources.data)));
  const running = (node: string) => [...guests.values()].filter(guest => guest.node === node && guest.status === 'running').length;
  const inquorate = $derived(cluster().quorate === false);
  const wanted = $derived(query.get('lose'));
  const components = live<Component[]>(() => '/cluster/ha/quorate/components', 60);
  const others = $derived((components.data ?? []).filter(({ id }) => id.includes(':')));
  const lose = $derived(split(wanted ?? '').filter(name => online.includes(name) || others.some(({ id }) => id === name.split('@')[0])));

  const sites = live<Site[]>(() => '/cluster/ha/quorate/sites', 60);
  const places = $derived(
    (sites.data ?? [])
      .flatMap(({ site, nodes }) => (site ? [{ site, own: split(nodes).filter(node => online.includes(node)) }] : []))
      .filter(({ own }) => own.length),
  );
  const answer = live<Forecast[]>(
    () => (lose.length && !inquorate ? `/cluster/ha/quorate/forecast?lose=${lose.map(encodeURIComponent).join(',')}` : ''),
    10,
  );
  const forecast = $derived(answer.data?.[0]);
  const remaining = $derived(online.filter(node => !lose.includes(node) && (answer.stale || !forecast?.lost.includes(node))));

  const choose = (chosen: string[]) => refine('what-if', { lose: [...new Set(chosen)].sort().join(',') || NONE });
  const isLost = (own: string[]) => own.every(node => lose.includes(node));
  const toggle = (own: string[]) => choose(isLost(own) ? lose.filter(node => !own.includes(node)) : [...lose, ...own]);

  // The page opens with the node that has the most running guests.
  $effect(() => {
    if (wanted === null && online.length) {
      choose(online.toSorted((a, b) => running(b) - running(a)).slice(0, 1));
    }
  });
</script>

<div class="verdict">
  <Ring
    online={all.map(({ node }) => remaining.includes(node))}
    label={t('{count} of {all} nodes would remain', { count: remaining.length, all: all.length })}
  />
  <div aria-live="polite">
    <h1>{forecast && !answer.stale ? verdict(forecast) : t('What if nodes fail?')}</h1>
    <p>
      {#if forecast && !answer.stale}{votes(forecast)}{:else if inquorate}{t(
          'There is no forecast without quorum: no guest can fail over now.',
        )}{:else if !lose.length}{t('Select what fails.')}{:else}&nbsp;{/if}
    </p>
  </div>
  {#if forecast}<p class="age">{t('as of {time}', { time: moment(answer.at / 1000) })}</p>{/if}
</div>
<div class="stack">
  <div class="lose" role="group" aria-label={t('Nodes to fail')}>
    {#each all as { node } (node)}
      <label class="pick">
        <input
          type="checkbox"
          checked={isLost([node]) || !online.includes(node)}
          disabled={!online.includes(node)}
          onchange={() => toggle([node])}
        />
        {node}{#if !online.includes(node)}&nbsp;({t('offline')}){/if}
      </label>
    {/each}
    {#each places as { site, own } (site)}<label class="pick" title={list(own)}>
        <input type="checkbox" checked={isLost(own)} onchange={() => toggle(own)} />
        {t('site {site}', { site })}
      </label>{/each}
    <span class="dim">{t('All selected items fail together.')} {t('This simulation does not affect the cluster.')}</span>
  </div>
  <Components all={others} {lose} {choose} />
  {#if lose.length && !inquorate}<Awaited of={answer} rows={6} />{:else}<Awaited of={resources} rows={6} />{/if}
  {#if forecast?.impact}<LossImpact {forecast} impact={forecast.impact} />{:else if forecast}<Consequences {forecast} {guests} />{/if}
</div>
