<script lang="ts">
  // A guest's snapshots, each below the one that it came from.
  import { live } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import { confirm, openLazily } from '../frame/dialogs.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import type { Choice } from '../ui/choice';
  import Menu from '../ui/Menu.svelte';
  import Section from '../ui/Section.svelte';
  import { moment } from '../ui/units';
  import { t } from '../ui/words';
  import { clone, takeSnapshot } from './actions';
  import { label, pathOf, type Guest } from './guests';
  import { begin, mayUse } from './operations';
  import { nested, type Snapshot } from './snapshots';

  /** `detailed`: with descriptions and actions. */
  const { guest, detailed = false }: { guest: Guest; detailed?: boolean } = $props();

  /** Deeper snapshots would leave no room for their names. */
  const DEPTH_MAX = 6;

  const snapshots = live<Snapshot[]>(() => `${pathOf(guest)}/snapshot`, 10);
  const rows = $derived(nested(snapshots.data ?? []));

  const remove = (owner: Guest, name: string) =>
    confirm({
      title: t('Delete the snapshot {name} of {guest}', { name, guest: label(owner) }),
      text: t('You can no longer roll back to this snapshot. The guest’s current state and its other snapshots are kept.'),
      action: t('Delete snapshot'),
      run: () => begin(owner, call('DELETE', `${pathOf(owner)}/snapshot/${encodeURIComponent(name)}`)),
    });

  function choices(snapshot: Snapshot): Choice[] {
    const manages = mayUse(guest, 'VM.Snapshot');
    return [
      (manages || mayUse(guest, 'VM.Snapshot.Rollback')) && {
        label: t('Rollback…'),
        hint: t('later changes are lost'),
        danger: true,
        run: () => openLazily(() => import('./Rollback.svelte'), { guest, snapshot }),
      },
      manages && { label: t('Edit…'), run: () => openLazily(() => import('./TakeSnapshot.svelte'), { guest, snapshot }) },
      mayUse(guest, 'VM.Clone') && {
        label: t('Clone…'),
        hint: t('a new guest from this snapshot'),
        run: () => clone(guest, snapshot.name),
      },
      manages && {
        label: t('Delete…'),
        hint: t('does not affect the guest’s current state'),
        danger: true,
        run: () => remove(guest, snapshot.name),
      },
    ].filter(choice => choice !== false);
  }
</script>

{#snippet end()}{#if mayUse(guest, 'VM.Snapshot')}<button class={detailed ? 'button is-main' : 'link'} onclick={() => takeSnapshot(guest)}>
      {t('Take snapshot')}
    </button>{/if}{/snippet}

<Section title={t('Snapshots')} {end}>
  <Awaited of={snapshots} />
  {#if rows.length === 1}
    <p class="empty dim">{t('No snapshots. Take one before an upgrade so that you can roll back.')}</p>
  {:else if rows.length > 1}
    <ul>
      {#each rows as { snapshot, depth } (snapshot.name)}
        <li style:--depth={Math.min(depth, DEPTH_MAX)} class={{ nested: depth > 0 }}>
          {#if snapshot.name === 'current'}
            <b class="what">{t('now')}</b>
          {:else}
            {const menu = $derived(detailed ? choices(snapshot) : [])}
            <div class="what">
              {#if detailed}{snapshot.name}{:else}<a href="#/guest/{guest.vmid}/snapshots" title={snapshot.description}>
                  {snapshot.name}
                </a>{/if}
              {#if snapshot.vmstate}<span class="badge">{t('RAM')}</span>{/if}
              {#if detailed && snapshot.description}<p class="dim written">{snapshot.description.trim()}</p>{/if}
            </div>
            <span class="dim num nowrap">{snapshot.snaptime ? moment(snapshot.snaptime) : ''}</span>
            {#if menu.length}<span class="nowrap"><Menu label={t('Actions')} about={snapshot.name} quiet choices={menu} /></span>{/if}
          {/if}
        </li>
      {/each}
    </ul>
  {/if}
</Section>

<style>
  li {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    gap: 0 var(--s-3);
    padding-block: 6px;
    padding-inline-start: calc(var(--depth) * 12px);
    border-block-end: 1px solid var(--line);
  }
  li:last-child {
    border-block-end: 0;
  }
  .nested::before {
    content: '└' / '';
    margin-inline-end: calc(-1 * var(--s-2));
    color: var(--text-2);
  }
  .what {
    flex: 1 1 5em;
    min-inline-size: 0;
    overflow-wrap: anywhere;
  }
  .what a {
    color: inherit;
  }
</style>
