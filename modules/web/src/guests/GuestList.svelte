<script lang="ts">
  // All guests of the cluster, with their actions.
  import type { Answer } from '../api/live.svelte';
  import { may } from '../api/session.svelte';
  import BackUp from '../backup/BackUp.svelte';
  import { open } from '../frame/dialogs.svelte';
  import { refine } from '../frame/place.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import Icon from '../ui/Icon.svelte';
  import Meter from '../ui/Meter.svelte';
  import { percent, sizeOf } from '../ui/units';
  import { n, t } from '../ui/words';
  import Actions from './Actions.svelte';
  import Badges from './Badges.svelte';
  import Bulk from './Bulk.svelte';
  import { BULK } from './bulk';
  import CreateGuest from './CreateGuest.svelte';
  import { find, guestsIn, sign, type Resource } from './guests';
  import Migrate from './Migrate.svelte';

  const { resources, query }: { resources: Answer<Resource[]>; query: URLSearchParams } = $props();

  /** Limited for fast rendering; the search field finds the others. */
  const SHOWN = 200;

  let whole = $state(false);
  let marked = $state.raw(new Set<string>());
  const wanted = $derived(query.get('find') ?? '');
  const all = $derived(guestsIn(resources.data));
  const found = $derived(find(all, wanted));
  const shown = $derived(whole ? found : found.slice(0, SHOWN));
  const chosen = $derived(found.filter(guest => marked.has(guest.id)));
  const running = $derived(all.filter(guest => guest.status === 'running').length);

  function mark(ids: string[], on: boolean) {
    marked = on ? new Set([...marked, ...ids]) : new Set([...marked].filter(id => !ids.includes(id)));
  }
</script>

<div class="head">
  <h1>{all.length ? n(all.length, '{running} of {n} guest running', '{running} of {n} guests running', { running }) : t('Guests')}</h1>
  <input class="input find" type="search" placeholder={t('Name, ID, node, tag or status')} aria-label={t('Search guests')} value={wanted} oninput={event => refine('guests', { find: event.currentTarget.value })} />
</div>
<Awaited of={resources} rows={8} />
{#if resources.data && all.length === 0}
  <p class="empty">
    {t('There are no guests that you have permission to view.')}
    {#if may('VM.Allocate')}<button class="button is-main" onclick={() => open(CreateGuest, { resources })}>{t('Create VM')}</button>{/if}
  </p>
{:else if all.length > 0 && shown.length === 0}
  <p class="empty">{t('No guest matches "{wanted}".', { wanted })}</p>
{:else if shown.length > 0}
  {#if chosen.length > 0}
    <div class="chosen" role="status">
      <b>{n(chosen.length, '{n} guest selected', '{n} guests selected')}</b>
      {#each BULK.filter(each => may(each.privilege)) as kind (kind.what)}<button class="button" onclick={() => open(Bulk, { guests: chosen, kind })}>{kind.label()}…</button>{/each}
      {#if may('VM.Migrate')}<button class="button" onclick={() => open(Migrate, { guests: chosen })}>{t('Migrate…')}</button>{/if}
      {#if may('VM.Backup')}<button class="button" onclick={() => open(BackUp, { guests: chosen })}>{t('Back up…')}</button>{/if}
      <button class="button is-quiet" onclick={() => (marked = new Set())}>{t('Clear selection')}</button>
    </div>
  {/if}
  <table class="table guests">
    <thead><tr><th><input type="checkbox" aria-label={t('All')} checked={chosen.length === found.length} indeterminate={chosen.length > 0 && chosen.length < found.length} onchange={event => mark(found.map(guest => guest.id), event.currentTarget.checked)} /> {t('Guest')}</th><th>{t('Node')}</th><th>{t('Tags')}</th><th>{t('CPU')}</th><th>{t('Memory')}</th><th><span class="unseen">{t('Actions')}</span></th></tr></thead>
    <tbody>
      {#each shown as guest (guest.id)}
        {@const { shape, tone, word } = sign(guest)}
        {@const runs = guest.status === 'running'}
        <tr>
          <td><input type="checkbox" aria-label={t('Select {name}', { name: guest.name })} checked={marked.has(guest.id)} onchange={event => mark([guest.id], event.currentTarget.checked)} /> <Icon {shape} {tone} {word} /> <a class="name" href="#/guest/{guest.vmid}">{guest.name}</a> <span class="dim num">{guest.vmid}</span></td>
          <td data-label={t('on')}>{guest.node}</td>
          <td><Badges {guest} /></td>
          <td class="num" data-label={t('CPU')}>{#if runs}<Meter share={guest.cpu} text={percent(guest.cpu)} />{/if}</td>
          <td class="num" data-label={t('Memory')}>{#if runs}<Meter share={guest.mem / guest.maxmem} text={sizeOf(guest.mem, guest.maxmem)} />{/if}</td>
          <td class="right act"><Actions {guest} /></td>
        </tr>
      {/each}
    </tbody>
  </table>
{/if}
{#if found.length > shown.length}<button class="button more" onclick={() => (whole = true)}>{t('Show {n} more', { n: found.length - shown.length })}</button>{/if}
