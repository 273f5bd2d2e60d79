<script lang="ts">
  // An evacuation or a quarantine.
  import type { Column } from '../ui/columns';
  import { download } from '../ui/download';
  import Section from '../ui/Section.svelte';
  import Table from '../ui/Table.svelte';
  import { duration, moment } from '../ui/units';
  import { say } from '../ui/messages';
  import { capital, n, t } from '../ui/words';
  import type { Impaired, Incident, Move } from './incident';

  const { incident, impairment }: { incident: Incident; impairment: Impaired } = $props();

  const hidden = $derived(incident.counts.guests - impairment.moves.length);

  const result = ({ outcome, to }: Move) =>
    ({
      moving: t('migrating'),
      migrated: t('migrated live to {node}', { node: to }),
      restarted: t('restarted on {node}', { node: to }),
      stayed: t('has not left the node'),
      stopped: t('no longer runs under HA'),
    })[outcome];

  const columns: Column<Move>[] = [
    { id: 'guest', label: t('Guest'), text: row => String(row.vmid) },
    { id: 'outcome', label: t('Result'), text: result },
    { id: 'duration', label: t('Duration'), text: row => (row.to ? duration(row.seconds) : ''), order: row => row.seconds, right: true },
  ];
</script>

{#snippet guest(row: Move)}<a class="name" href="#/guest/{row.vmid}">{row.vmid}</a>{/snippet}
{#snippet end()}<button class="link" onclick={() => download(`incident-${incident.number}.txt`, 'text/plain', incident.text)}>
    {t('Save as report')}
  </button>{/snippet}

<Section title={impairment.kind === 'quarantine' ? t('Quarantine') : t('Evacuation')} {end}>
  {#if impairment.detail}<p>{capital(say(impairment, 'detail'))}.</p>{/if}
  <p>
    {#if impairment.ended}{t('Ended: {time}', { time: moment(impairment.ended) })}{:else}<a href="#/ha/impairments">
        {t('Current impairments')}
      </a>{/if}
  </p>
  {#if impairment.moves.length}<Table
      name="incident-moves"
      label={t('Guests')}
      rows={impairment.moves}
      key={row => String(row.vmid)}
      {columns}
      cells={{ guest }}
    />{/if}
  {#if hidden}<p class="dim">{n(hidden, '{n} guest is hidden: you need VM.Audit.', '{n} guests are hidden: you need VM.Audit.')}</p>{/if}
</Section>
