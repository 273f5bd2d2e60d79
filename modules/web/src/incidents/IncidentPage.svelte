<script lang="ts">
  // One incident: its phases, its evidence, and what became of each guest.
  import { live } from '../api/live.svelte';
  import GuestLink from '../ha/GuestLink.svelte';
  import Problem from '../ha/Problem.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import type { Column } from '../ui/columns';
  import { download } from '../ui/download';
  import Icon from '../ui/Icon.svelte';
  import Section from '../ui/Section.svelte';
  import Table from '../ui/Table.svelte';
  import { moment } from '../ui/units';
  import { say } from '../ui/messages';
  import { language, n, t } from '../ui/words';
  import { cause, findIncident, guestOutcome, outcome, span, type AffectedGuest, type FailedNode, type Incident } from './incident';
  import Holds from './Holds.svelte';
  import ImpairedNode from './ImpairedNode.svelte';
  import Phases from './Phases.svelte';
  import { beginning, timeline } from './timeline';

  const { id, query }: { id: string; query: URLSearchParams } = $props();

  const incidents = live<Incident[]>(() => '/cluster/quorate/incidents', 3);
  const incident = $derived(findIncident(incidents.data ?? [], id, Number(query.get('at')) || Infinity));

  const columns: Column<AffectedGuest>[] = [
    { id: 'guest', label: t('Guest'), text: row => `${row.name} (${row.vmid})` },
    { id: 'type', label: t('Type'), text: row => (row.type === 'lxc' ? t('Container') : t('VM')), optional: true },
    { id: 'outcome', label: t('Result'), text: row => guestOutcome(row, incident?.holds?.guests) },
    {
      id: 'running',
      label: t('Started'),
      text: row => (row.running ? moment(row.running) : ''),
      order: row => row.running ?? Infinity,
      right: true,
      optional: true,
    },
    {
      id: 'downtime',
      label: t('Downtime'),
      text: row => (row.downtime === undefined ? '' : span(row.downtime)),
      order: row => row.downtime ?? Infinity,
      right: true,
    },
  ];

  const began = ({ lost }: Incident) =>
    new Date(lost * 1000).toLocaleString(language(), { dateStyle: 'long', timeStyle: 'medium', hourCycle: 'h23' });

  function whereabouts({ node, lost, returned, fenced }: FailedNode, open: number): string {
    if (returned) {
      return t('{node} was back online after {time}.', { node, time: span(returned - lost) });
    }
    if (!open) {
      return t('{node} was removed from the cluster.', { node });
    }
    return fenced ? t('{node} is fenced and still offline.', { node }) : t('{node} is offline and not fenced.', { node });
  }
</script>

{#snippet guest(row: AffectedGuest)}<GuestLink sid={String(row.vmid)} name={row.name} />{/snippet}
{#snippet result(row: AffectedGuest)}
  {#if row.outcome === 'down' || row.outcome === 'error'}<Icon shape="warn" tone="bad" />{/if}
  {guestOutcome(row, incident?.holds?.guests)}
  <Problem text={say(row, 'data-loss')} />
{/snippet}

{#if !incident}
  <div class="head"><h1>{t('Incident')}</h1></div>
  <Awaited of={incidents} rows={8} />
  {#if incidents.data}<p class="empty">{t('No such incident is recorded.')} <a href="#/incidents">{t('All incidents')}</a></p>{/if}
{:else}
  {const { number, text, counts, guests, open } = $derived(incident)}
  <div class="verdict">
    <Icon
      shape={open || counts.down || counts.unknown ? 'warn' : 'ok'}
      tone={counts.down ? 'bad' : open || counts.unknown ? 'warn' : 'ok'}
    />
    <div>
      <h1>{cause(incident)} {outcome(incident)}</h1>
      <p>
        {t('Incident {number}, {time}.', { number, time: began(incident) })}
        {incident.nodes.map(node => whereabouts(node, open)).join(' ')}
      </p>
    </div>
    <p class="age"><a href="#/incidents">{t('All incidents')}</a></p>
  </div>
  <div class="stack">
    <Awaited of={incidents} />
    {#if incident.phases.length && !incident.holds?.only}<Phases {incident} />{/if}
    {#if incident.impairment}
      <ImpairedNode {incident} impairment={incident.impairment} />
    {:else}
      <div class="columns c-2">
        <Section title={t('Evidence')}>
          {#snippet end()}{t('time since the failure')}{/snippet}
          <ol class="timeline">
            {#each timeline(incident) as event, index (index)}
              <li>
                <span class="when" title={moment(event.time)}>{span(event.time - beginning(incident))}</span>
                <span class="dot"><Icon shape={event.shape} tone={event.tone} /></span>
                <div class="what">
                  <span class={{ major: event.tone === 'ok' || event.tone === 'bad' }}>{event.what}</span>{#if event.detail}<br /><span
                      class="dim"
                    >
                      {event.detail}
                    </span>{/if}
                </div>
              </li>
            {/each}
          </ol>
        </Section>
        <Section title={t('Guests')}>
          {#snippet end()}<button class="link" onclick={() => download(`incident-${number}.txt`, 'text/plain', text)}>
              {t('Save as report')}
            </button>{/snippet}
          {#if !counts.guests && !incident.holds}<p class="empty">{t('No guest was affected.')}</p>{/if}
          {#if guests.length}
            <Table
              name="incident-guests"
              label={t('Guests')}
              rows={guests}
              key={row => String(row.vmid)}
              {columns}
              cells={{ guest, outcome: result }}
            />
            <p class="dim note">{t('The downtime includes the estimated detection time, but not the boot of the operating system.')}</p>
          {/if}
          {#if incident.displaced?.length}<ul class="lines">
              {#each incident.displaced as row (row.sid)}<li><GuestLink sid={row.sid} /> {say(row, 'what')}</li>{/each}
            </ul>{/if}
          {#if incident.holds?.guests.length}<Holds holds={incident.holds.guests} />{/if}
          {#if counts.guests > guests.length}<p class="dim note">
              {n(counts.guests - guests.length, '{n} guest is hidden: you need VM.Audit.', '{n} guests are hidden: you need VM.Audit.')}
            </p>{/if}
        </Section>
      </div>
    {/if}
  </div>
{/if}

<style>
  .major {
    font-weight: 600;
  }
  .note {
    padding-block-start: var(--s-2);
    font-size: var(--t-s);
  }
  .timeline > li {
    grid-template-columns: 84px 16px minmax(0, 1fr);
  }
</style>
