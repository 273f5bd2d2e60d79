<script lang="ts">
  // What concerns every page, the worst only: no connection, no quorum, outdated data, maintenance.
  import type { Answer } from '../api/live.svelte';
  import { expired } from '../api/session.svelte';
  import { guestsIn, nodesIn, type Resource } from '../guests/guests';
  import Affected from '../overview/Affected.svelte';
  import { health, sentence } from '../overview/health.svelte';
  import { FINDINGS_SHOWN, named } from '../overview/report';
  import { remedies } from '../overview/remedies';
  import Icon from '../ui/Icon.svelte';
  import { moment } from '../ui/units';
  import { say } from '../ui/messages';
  import { capital, list, n, t } from '../ui/words';
  import { cluster } from './clusterState.svelte';
  import { place } from './place.svelte';

  const { resources }: { resources: Answer<Resource[]> } = $props();

  const PORT = 8006;
  const STUCK_SHOWN = 2;

  const checks = health();
  const { connected, quorate, maintenance, node, others } = $derived(cluster());
  const offline = $derived(
    nodesIn(resources.data)
      .filter(row => row.status !== 'online')
      .map(row => row.node),
  );
  const stuck = $derived(checks.findings().filter(finding => finding.id.startsWith('ha/maintenance-stuck')));
  /** The Overview and the Health page state a finding themselves. */
  const isOnPage = (id: string) =>
    ['', 'health'].includes(place().page) &&
    checks
      .findings()
      .slice(0, FINDINGS_SHOWN)
      .some(finding => finding.id.startsWith(id));
  const since = $derived(resources.at ? t('The values shown are from {time}.', { time: moment(resources.at / 1000) }) : '');

  /** The same page on another node. Reading the route keeps the link current. */
  const consoleOf = (host: string) => `https://${host.includes(':') ? `[${host}]` : host}:${PORT}/${place() && location.hash}`;
</script>

{#if !connected}
  <div class="banner is-bad" role="alert">
    <Icon shape="warn" tone="bad" />
    <div>
      <p><b>{t('No connection to {node}.', { node: node || location.hostname })}</b> {since} {t('The console keeps retrying.')}</p>
      {#if others.length}
        <p class="links">
          {t('Open the console of another node:')}
          {#each others as { name, ip } (name)}<a href={consoleOf(ip || name)}>{name}</a>{/each}
        </p>
      {/if}
    </div>
  </div>
{:else if quorate === false && !isOnPage('quorum/lost')}
  <div class="banner is-bad" role="alert">
    <Icon shape="warn" tone="bad" />
    <div>
      <p>
        <b>{t('No quorum on {node}.', { node: node || location.hostname })}</b>
        {t('Nothing can be started or changed, and this node holds its HA guests.')}
      </p>
      <p>
        {#if offline.length}{n(
            offline.length,
            '{names} is unreachable: start it, or repair the cluster network.',
            '{names} are unreachable: start them, or repair the cluster network.',
            { names: list(offline) },
          )}{/if}
        {#if checks.allowed}<a href="#/health">{t('See the health checks')}</a>{/if}
      </p>
      {#each checks.findings().filter(finding => finding.id === 'quorum/lost') as finding (finding.id)}<Affected {finding} />{/each}
    </div>
  </div>
{:else if resources.stale && !resources.refreshing && !expired()}
  <div class="banner" role="alert">
    <Icon shape="warn" tone="warn" />
    <p>
      <b>{t('The cluster’s state could not be refreshed.')}</b>
      {since}
      {resources.error ? capital(resources.error.message) : t('The node is slow to respond.')}
    </p>
  </div>
{:else if (maintenance.length || stuck.length) && !isOnPage('ha/maintenance')}
  <div class="banner" role="status">
    <Icon shape="wrench" tone="warn" />
    <div>
      {#if maintenance.length}
        <p class="links">
          <b>
            {n(maintenance.length, '{names} is in maintenance mode.', '{names} are in maintenance mode.', { names: list(maintenance) })}
          </b>
          {#each maintenance as name (name)}<a href="#/node/{name}">{t('Open {name}', { name })}</a>{/each}
        </p>
      {/if}
      {#each stuck.slice(0, STUCK_SHOWN) as finding (finding.id)}
        {const { vmid } = $derived(finding)}
        {const guest = $derived(guestsIn(resources.data).find(each => String(each.vmid) === vmid))}
        {const action = $derived(remedies(finding, guest).find(each => each.run))}
        <p class="links">
          <span>
            <b>{t('Maintenance is stuck.')}</b>
            {named(sentence(say(finding, 'title')), guestsIn(resources.data))}. {say(finding, 'remedy')}
          </span>
          {#if vmid}<a href="#/guest/{vmid}">{t('Open {name}', { name: guest?.name ?? vmid })}</a>{/if}
          {#if action}<button class="link" onclick={action.run}>{action.label}</button>{/if}
        </p>
      {/each}
      {#if stuck.length > STUCK_SHOWN}<p><a href="#/health">{t('See the health checks')}</a></p>{/if}
    </div>
  </div>
{/if}

<style>
  .banner {
    grid-area: banner;
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: var(--s-3);
    max-block-size: 35dvh;
    overflow: auto;
    padding: var(--s-2) var(--s-5);
    border-block-end: 1px solid var(--warn-line);
    background: var(--warn-ground);
    overflow-wrap: anywhere;
  }
  .banner > :global(.icon) {
    margin-block-start: 2px;
  }
  .is-bad {
    border-color: var(--bad-line);
    background: var(--bad-ground);
  }
  .links {
    display: flex;
    flex-wrap: wrap;
    gap: 0 var(--s-3);
  }
  a,
  .link {
    text-decoration: underline;
  }
</style>
