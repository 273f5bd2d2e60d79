<script lang="ts">
  // A guest's configuration history, with undo.
  import { live, lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import { confirm } from '../frame/dialogs.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import type { Column } from '../ui/columns';
  import Section from '../ui/Section.svelte';
  import Table from '../ui/Table.svelte';
  import { moment } from '../ui/units';
  import { t } from '../ui/words';
  import { changed, inverse, type Changed, type HistoryRow } from './changes';
  import { changeText } from './describe';
  import { label, pathOf, type Guest } from './guests';
  import type { Config } from './hardware';
  import { mayConfigure } from './operations';

  /** `all`: as a page of its own, instead of the last few. */
  const { guest, all = false }: { guest: Guest; all?: boolean } = $props();

  type Row = HistoryRow & { changes: Changed[] };

  const LAST = 3;

  /** Most entries are locks and snapshots, which are left out. */
  const limit = $derived(all ? 200 : 40);
  const file = $derived(`nodes/${guest.node}/${guest.type === 'lxc' ? 'lxc' : 'qemu-server'}/${guest.vmid}.conf`);
  const history = live<HistoryRow[]>(() => `/nodes/${guest.node}/quorate/history?path=${file}&limit=${limit}&diff=1`, 15);
  const config = live<Config>(() => `${pathOf(guest)}/config`, 10);
  const rows = $derived(
    (history.data ?? [])
      .map((row): Row => ({ ...row, changes: changed(row.diff ?? '') }))
      .filter(row => row.change === 'changed' && row.changes.length > 0),
  );

  /** Only the node on which a change was made knows its author. */
  const author = (row: Row) => row.user || t('on {node}', { node: row.node ?? '' });

  const columns: Column<Row>[] = [
    { id: 'change', label: t('Modification'), text: row => row.changes.map(changeText).join('\n') },
    { id: 'user', label: t('User'), text: author },
    { id: 'time', label: t('Time'), text: row => moment(row.time), order: row => row.number },
    { id: 'undo', label: t('Undo'), text: () => '', right: true, partial: true },
  ];

  function undo(row: Row, wanted: Record<string, string>) {
    const [path, digest] = [pathOf(guest), String(config.data?.digest ?? '')];
    confirm({
      title: t('Undo a change to {guest}', { guest: label(guest) }),
      text: t('These options get their earlier values. A running guest applies some of them only at its next start.'),
      lines: row.changes.map(({ key, before, after }) => changeText({ key, before: after, after: before })),
      action: t('Undo'),
      run: () => call('PUT', `${path}/config`, { ...wanted, digest }).then(() => lookAgain(/resources|config|pending|history/)),
    });
  }
</script>

{#snippet change(row: Row)}{#each row.changes as each, index (index)}<p class="written">{changeText(each)}</p>{/each}{/snippet}

{#snippet back(row: Row)}
  {#if config.data && mayConfigure(guest)}
    {const wanted = $derived(inverse(row.changes, config.data))}
    {#if wanted}<button class="link" onclick={() => undo(row, wanted)}>{t('Undo')}</button>{:else}<span class="dim">
        {t('cannot be undone')}
      </span>{/if}
  {/if}
{/snippet}

{#snippet end()}{#if !all}<a href="#/guest/{guest.vmid}/history">{t('All changes')}</a>{/if}{/snippet}

<Section title={all ? t('Configuration history') : t('Last changes')} {end}>
  <Awaited of={history} />
  {#if history.data && rows.length === 0}
    <p class="empty dim">{t('No recent change of an option is recorded on {node}.', { node: guest.node })}</p>
  {:else if history.data && all}
    <Table
      name="guest-history"
      label={t('Configuration history')}
      {rows}
      key={row => String(row.number)}
      {columns}
      cells={{ change, undo: back }}
    />
  {:else if history.data}
    <table class="table" aria-label={t('Last changes')}>
      <tbody>
        {#each rows.slice(0, LAST) as row (row.number)}
          <tr>
            <td>{@render change(row)}</td><td class="dim">{author(row)}</td><td class="dim num nowrap">{moment(row.time)}</td><td
              class="right"
            >
              {@render back(row)}
            </td>
          </tr>
        {/each}
      </tbody>
    </table>
  {/if}
</Section>
