<script lang="ts">
  // The HA resources with their states, and the daemons that manage them.
  import { say } from '../ui/messages';
  import { SvelteSet } from 'svelte/reactivity';
  import { isOn } from '../api/edit';
  import type { Answer } from '../api/live.svelte';
  import { open } from '../frame/dialogs.svelte';
  import { isHeld, sign, sidOf } from '../guests/guests';
  import Awaited from '../ui/Awaited.svelte';
  import type { Column } from '../ui/columns';
  import Icon from '../ui/Icon.svelte';
  import Section from '../ui/Section.svelte';
  import Table from '../ui/Table.svelte';
  import { capital, n, t } from '../ui/words';
  import AddResources from './AddResources.svelte';
  import Daemons from './Daemons.svelte';
  import GuestLink from './GuestLink.svelte';
  import { mayChange, nameOf, type Guests, type HaResource } from './ha';
  import RemoveResources from './RemoveResources.svelte';
  import ResourceDialog from './ResourceDialog.svelte';
  import { stateWord, type StatusRow } from './status';

  interface Properties {
    guests: Guests;
    configured: Answer<HaResource[]>;
    status: Answer<StatusRow[]>;
    /** The status has only the last known states. */
    unsure: boolean;
  }

  const { guests, configured, status, unsure }: Properties = $props();

  const selected = new SvelteSet<string>();

  const rows = $derived(configured.data ?? []);
  const sids = $derived(new Set(rows.map(row => row.sid)));
  const chosen = $derived([...sids].filter(sid => selected.has(sid)));
  const outside = $derived([...guests.values()].filter(guest => !guest.template && !sids.has(sidOf(guest))));
  const statuses = $derived(new Map((status.data ?? []).map(row => [row.id, row])));

  const stateOf = ({ sid }: HaResource) => statuses.get(`service:${sid}`)?.state;
  const lackOf = ({ sid }: HaResource) => statuses.get(`service:${sid}`)?.impairment;
  const yes = (on: boolean) => (on ? t('yes') : t('no'));

  /** A resource that is gone from the guests is named by its ID. */
  const guestOf = (sid: string) =>
    guests.get(sid) ?? { name: '', vmid: Number(sid.split(':')[1]), type: sid.startsWith('ct:') ? ('lxc' as const) : ('qemu' as const) };

  function stateText(row: HaResource): string {
    const state = stateOf(row);
    const guest = guests.get(row.sid);
    if (guest && isHeld(guest)) {
      return sign(guest).word;
    }
    if (lackOf(row) && !unsure) {
      return lackOf(row) === 'uplink' ? t('started, no uplink') : t('started, no storage');
    }
    return state && state !== 'unknown' && unsure
      ? t('unknown (last known: {state})', { state: stateWord(state) })
      : stateWord(state ?? 'unknown');
  }

  const columns: Column<HaResource>[] = [
    { id: 'guest', label: t('Guest'), text: row => nameOf(row.sid, guests) },
    { id: 'type', label: t('Type'), text: row => (row.sid.startsWith('ct:') ? t('Container') : t('VM')) },
    { id: 'state', label: t('State'), text: stateText },
    { id: 'requested', label: t('Requested state'), text: row => stateWord(row.state) },
    { id: 'node', label: t('Node'), text: row => statuses.get(`service:${row.sid}`)?.node ?? '' },
    { id: 'restart', label: t('Max. restart'), text: row => String(row.max_restart ?? 1), right: true },
    { id: 'relocate', label: t('Max. relocate'), text: row => String(row.max_relocate ?? 1), right: true },
    { id: 'priority', label: t('Priority'), text: row => String(row.priority ?? 0), right: true, optional: true },
    { id: 'expendable', label: t('Expendable'), text: row => yes(isOn(row.expendable, false)), optional: true },
    { id: 'failback', label: t('Failback'), text: row => yes(isOn(row.failback, true)), optional: true },
    { id: 'comment', label: t('Comment'), text: row => row.comment ?? '', optional: true },
  ];

  const remove = (some: string[]) => open(RemoveResources, { guests: some.map(guestOf) });
  const actions = (resource: HaResource) =>
    mayChange()
      ? [
          { label: t('Edit…'), run: () => open(ResourceDialog, { guest: guestOf(resource.sid), resource }) },
          { label: t('Remove from HA…'), danger: true, run: () => remove([resource.sid]) },
        ]
      : [];
</script>

{#snippet guest(row: HaResource)}
  <GuestLink sid={row.sid} name={guests.get(row.sid)?.name} />
{/snippet}

{#snippet current(row: HaResource)}
  {const reason = $derived(say(statuses.get(`down:${row.sid}`) ?? {}, 'reason'))}
  {#if (unsure && stateOf(row) !== 'held') || !stateOf(row)}
    <span class="dim"><Icon shape="unknown" /> {stateText(row)}</span>
  {:else}
    <span class={{ bad: stateOf(row) === 'error' }}>
      {#if stateOf(row) === 'error' || reason || lackOf(row)}<Icon shape="warn" tone={reason ? 'warn' : 'bad'} />{/if}
      {stateText(row)}
    </span>
    {#if reason}<p class="dim reason">{capital(reason)}</p>{/if}
  {/if}
{/snippet}

{#snippet end()}
  {#if mayChange() && configured.data}
    <span class="tools">
      {#if chosen.length}
        {n(chosen.length, '{n} selected', '{n} selected')}
        <button class="link" onclick={() => open(AddResources, { guests: chosen.flatMap(sid => guests.get(sid) ?? []), editing: true })}>
          {t('Edit…')}
        </button>
        <button class="link" onclick={() => remove(chosen)}>{t('Remove from HA…')}</button>
      {/if}
      <button class="button is-main" onclick={() => open(AddResources, { guests: outside, choose: true })}>{t('Add resources')}</button>
    </span>
  {/if}
{/snippet}

<Section title={t('HA resources')} {end}>
  <Awaited of={configured} rows={5} />
  {#if configured.data?.length === 0}<p class="empty">
      {t('No HA resources yet. A guest managed by HA fails over to another node if its node fails.')}
    </p>{/if}
  {#if rows.length}<Table
      name="ha-resources"
      label={t('HA resources')}
      {rows}
      key={row => row.sid}
      {columns}
      cells={{ guest, state: current }}
      {actions}
      selected={mayChange() ? selected : undefined}
    />{/if}
</Section>
<Daemons {status} {unsure} />

<style>
  .tools {
    display: inline-flex;
    flex-wrap: wrap;
    align-items: baseline;
    gap: var(--s-2) var(--s-4);
  }
  .reason {
    max-inline-size: 48ch;
    white-space: normal;
  }
</style>
