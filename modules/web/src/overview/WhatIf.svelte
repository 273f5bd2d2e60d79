<script lang="ts">
  // The failover forecast for the selected nodes.
  import { live, type Answer } from '../api/live.svelte';
  import { refine } from '../frame/place.svelte';
  import { guestsIn, nodesIn, type Resource } from '../guests/guests';
  import Awaited from '../ui/Awaited.svelte';
  import Icon from '../ui/Icon.svelte';
  import Section from '../ui/Section.svelte';
  import { capital, list, n, t, told } from '../ui/words';
  import { consequence, type Forecast } from './forecast';
  import Restarts from './Restarts.svelte';
  import Service from './Service.svelte';

  const { resources, query }: { resources: Answer<Resource[]>; query: URLSearchParams } = $props();

  const nodes = $derived(nodesIn(resources.data).map(row => row.node));
  const sites = live<{ site?: string; nodes?: string }[]>(() => '/cluster/ha/quorate/sites', 60);
  /** Whole sites, by their online nodes. */
  const places = $derived((sites.data ?? []).flatMap(({ site, nodes: own }) => (site && own ? [{ site, own: own.split(',').filter(node => nodes.includes(node)) }] : [])));
  const lose = $derived((query.get('lose') ?? '').split(',').filter(node => nodes.includes(node)));
  const answer = live<Forecast[]>(() => (lose.length ? `/cluster/ha/quorate/forecast?lose=${lose.join(',')}` : ''), 10);
  const forecast = $derived(answer.data?.[0]);
  const loss = $derived(forecast && consequence(forecast));

  const choose = (chosen: string[]) => refine('what-if', { lose: [...new Set(chosen)].sort().join(',') });
  const toggle = (node: string) => choose(lose.includes(node) ? lose.filter(each => each !== node) : [...lose, node]);
  const isLost = (own: string[]) => own.length > 0 && own.every(node => lose.includes(node));
  const toggleSite = (own: string[]) => choose(isLost(own) ? lose.filter(node => !own.includes(node)) : [...lose, ...own]);
</script>

<div class="head"><h1>{t('What if nodes fail?')}</h1></div>
<div class="lose" role="group" aria-label={t('Nodes to fail')}>
  {#each nodes as node (node)}<label class="pick"><input type="checkbox" checked={lose.includes(node)} onchange={() => toggle(node)} /> {node}</label>{/each}
  {#each places as { site, own } (site)}<label class="pick" title={list(own)}><input type="checkbox" checked={isLost(own)} onchange={() => toggleSite(own)} /> {t('site {site}', { site })}</label>{/each}
  <span class="dim">{lose.length ? n(lose.length, '{n} node selected.', '{n} nodes selected.') : t('Select the nodes that fail.')} {t('This simulation does not affect the cluster.')}</span>
</div>
{#if lose.length > 0}<Awaited of={answer} rows={6} />{/if}
{#if forecast && loss}
  <div class="stack">
    <p class="answer">
      {#if loss.wrong}<Icon shape="warn" tone="warn" />{/if}
      {n(forecast.lost.length, 'If {nodes} fails now:', 'If {nodes} fail together now:', { nodes: list(forecast.lost) })} <b>{loss.text}.</b>
    </p>
    {#if forecast.stranded.length > 0}
      <Section title={t('Guests that stay down')}>
        <table class="table">
          <tbody>
            {#each forecast.stranded as row (row.sid)}
              <tr><td><Icon shape="warn" tone={row.ha ? 'warn' : 'off'} /> <Service {row} /></td><td class="dim">{row.from}</td><td class="wide">{capital(told(row.why))}</td></tr>
            {/each}
          </tbody>
        </table>
      </Section>
    {/if}
    {#if forecast.restarts.length > 0}<Restarts {forecast} names={new Map(guestsIn(resources.data).map(guest => [`vm:${guest.vmid}`, guest.name]))} />{/if}
    {#if forecast.moves.length > 0}
      <Section title={t('Resulting migrations')}>
        <table class="table">
          <tbody>{#each forecast.moves as row (row.sid)}<tr><td><Service {row} /></td><td>{t('from {from} to {to}', { from: row.from, to: row.to })}</td></tr>{/each}</tbody>
        </table>
      </Section>
    {/if}
  </div>
{/if}
