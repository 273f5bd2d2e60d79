<script lang="ts">
  // All guests of the cluster, with their actions.
  import GuestIcon from './GuestIcon.svelte';
  import { MediaQuery, SvelteSet } from 'svelte/reactivity';
  import type { Answer } from '../api/live.svelte';
  import { may } from '../api/session.svelte';
  import { openLazily } from '../frame/dialogs.svelte';
  import { refine } from '../frame/place.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import Meter from '../ui/Meter.svelte';
  import Table from '../ui/Table.svelte';
  import Tag from '../ui/Tag.svelte';
  import { percent, sizeOf } from '../ui/units';
  import { n, t } from '../ui/words';
  import { every } from './actions';
  import { columnsOf, onPhone, runs } from './columns';
  import { Details } from './details.svelte';
  import { find, guestsIn, haState, haWord, isUnknown, lockName, tagsOf, type Guest, type Resource } from './guests';
  import Selection from './Selection.svelte';

  const { resources, query }: { resources: Answer<Resource[]>; query: URLSearchParams } = $props();

  const selected = new SvelteSet<string>();
  const details = new Details();
  const phone = new MediaQuery('(max-width: 719px)');

  const wanted = $derived(query.get('find') ?? '');
  const all = $derived(guestsIn(resources.data));
  const found = $derived(find(all, wanted));
  const chosen = $derived(selected.size ? found.filter(guest => selected.has(guest.id)) : []);
  const containers = $derived(all.some(guest => guest.type === 'lxc'));
  const pools = $derived(all.some(guest => guest.pool));
  const columns = $derived(columnsOf(details, { containers, pools }).map(column => (phone.current ? onPhone(column) : column)));

  const total = $derived(all.filter(guest => !guest.template).length);
  const unknown = $derived(all.filter(guest => isUnknown(guest) && !guest.template).length);
  const heading = $derived(
    total && !resources.error
      ? n(total, '{running} of {n} guest running', '{running} of {n} guests running', { running: all.filter(runs).length })
      : t('Guests'),
  );

  const inView = (guests: Guest[], shown: string[]) =>
    shown.includes('addresses') || shown.includes('notes') ? details.fetch(guests, shown.includes('addresses')) : undefined;
</script>

{#snippet name(guest: Guest)}
  <GuestIcon {guest} />
  <a class="name" href="#/guest/{guest.vmid}">{guest.name}</a>
  {#if guest.lock}<span class="badge is-warn">{t('locked: {why}', { why: lockName(guest.lock) })}</span>{/if}
{/snippet}
{#snippet ha(guest: Guest)}{#if guest.hastate}<span class="badge {haWord(guest)?.tone}">{haState(guest)}</span>{/if}{/snippet}
{#snippet tags(guest: Guest)}{#if guest.tags}<span class="badges">
      {#each tagsOf(guest) as tag, index (index)}<Tag name={tag} />{/each}
    </span>{/if}{/snippet}
{#snippet cpu(guest: Guest)}{#if runs(guest)}<Meter share={guest.cpu} text={percent(guest.cpu)} />{/if}{/snippet}
{#snippet memory(guest: Guest)}{#if runs(guest)}<Meter
      share={guest.mem / guest.maxmem}
      text={sizeOf(guest.mem, guest.maxmem)}
    />{/if}{/snippet}
{#snippet late(text?: string)}<span class="cut late" title={text}>{text}</span>{/snippet}
{#snippet addresses(guest: Guest)}{@render late(details.addresses.get(guest.id))}{/snippet}
{#snippet notes(guest: Guest)}{@render late(details.notes.get(guest.id))}{/snippet}

<div class="head">
  <h1>{heading}</h1>
  {#if unknown}<span class="warn">{n(unknown, '{n} with unknown status', '{n} with unknown status')}</span>{/if}
  <input
    class="input find"
    type="search"
    placeholder={t('Name, ID, node, tag or status')}
    aria-label={t('Search guests')}
    value={wanted}
    oninput={event => refine('guests', { find: event.currentTarget.value })}
  />
</div>
<Awaited of={resources} rows={8} />
{#if resources.data && all.length === 0}
  <p class="empty">
    {t('There are no guests that you have permission to view.')}
    {#if may('VM.Allocate')}<button class="button is-main" onclick={() => openLazily(() => import('./CreateGuest.svelte'), { resources })}>
        {t('Create VM')}
      </button>{/if}
  </p>
{:else if all.length > 0 && found.length === 0}
  <p class="empty">{t('No guest matches "{wanted}".', { wanted })}</p>
{:else if found.length > 0}
  <div>
    <div>
      <Table
        name="guests"
        label={t('Guests')}
        rows={found}
        key={guest => guest.id}
        {columns}
        cells={{ name, ha, tags, cpu, memory, addresses, notes }}
        actions={every}
        {selected}
        {inView}
      />
    </div>
    {#if chosen.length > 0}<Selection guests={chosen} clear={() => selected.clear()} />{/if}
  </div>
{/if}

<style>
  /* A value that arrives later moves nothing. */
  .late {
    display: inline-block;
    inline-size: 11em;
    vertical-align: bottom;
  }
  div :global(.meter) {
    inline-size: 44px;
  }
  /* On a laptop the figures need the bars' room. */
  @container page (min-width: 720px) and (max-width: 1080px) {
    div :global(.meter) {
      display: none;
    }
  }
  div :global(td:is(.right, :has(.meter))) {
    white-space: nowrap;
    font-variant-numeric: tabular-nums;
  }
  /* Two lines: the name with its menu, then up to three values. Further columns that the user adds wrap. */
  @media (max-width: 719px) {
    div :global(tr:not(:has(> :nth-child(6))) td:not(.act)) {
      min-inline-size: 0;
      overflow: hidden;
      text-overflow: ellipsis;
      white-space: nowrap;
    }
    div :global(tr:not(:has(> :nth-child(6))) td[data-label]) {
      flex: 1 1 25%;
      max-inline-size: max-content;
    }
  }
</style>
