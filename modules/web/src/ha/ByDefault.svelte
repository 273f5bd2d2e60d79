<script lang="ts">
  // Where guests are put under HA automatically, and why some are not.
  import { live } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import { confirm, open } from '../frame/dialogs.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import type { Column } from '../ui/columns';
  import { say } from '../ui/messages';
  import Section from '../ui/Section.svelte';
  import Table from '../ui/Table.svelte';
  import { t } from '../ui/words';
  import DefaultDialog from './DefaultDialog.svelte';
  import { changed, mayChange, nameOf, type Guests, type HaDefault } from './ha';

  type Scope = HaDefault['pools'][number];
  type Row = HaDefault['guests'][number];

  const { guests }: { guests: Guests } = $props();

  const listing = live<HaDefault>(() => '/cluster/ha/quorate/default', 10);
  const scopes = $derived(listing.data ? [{ pool: '', enable: listing.data.enable, problem: '' }, ...listing.data.pools] : []);

  const STATES: Record<string, string> = {
    enrolled: t('added automatically'),
    manual: t('added by hand'),
    excluded: t('opted out'),
    waiting: t('not added yet'),
    blocked: t('cannot be added'),
  };
  const scopeColumns: Column<Scope>[] = [
    { id: 'scope', label: t('Scope'), text: ({ pool }) => (pool ? t('Pool {pool}', { pool }) : t('Whole cluster')) },
    { id: 'state', label: t('State'), text: row => (row.problem ? say(row, 'problem') : row.enable ? t('enabled') : t('disabled')) },
  ];
  const columns: Column<Row>[] = [
    { id: 'guest', label: t('Guest'), text: row => nameOf(row.sid, guests) },
    { id: 'node', label: t('Node'), text: row => row.node },
    { id: 'state', label: t('State'), text: row => STATES[row.state] ?? row.state },
    { id: 'reason', label: t('Reason'), text: row => say(row, 'reason') },
  ];

  const send = (sid: string, action: string) =>
    call('POST', `/cluster/ha/quorate/default/${encodeURIComponent(sid)}`, { action }).then(changed);
  const exclude = (sid: string) =>
    confirm({
      title: t('Exclude {guest} from HA', { guest: nameOf(sid, guests) }),
      text: t('The guest keeps its state, but does not fail over.'),
      action: t('Exclude'),
      run: () => send(sid, 'exclude'),
    });
  const include = (sid: string) =>
    confirm({
      title: t('Include {guest} again', { guest: nameOf(sid, guests) }),
      text: t('The guest is put under HA if it is in scope and can fail over.'),
      action: t('Include'),
      run: () => send(sid, 'include'),
    });
  const actions = ({ sid, state }: Row) =>
    !mayChange() || state === 'manual'
      ? []
      : [state === 'excluded' ? { label: t('Include…'), run: () => include(sid) } : { label: t('Exclude…'), run: () => exclude(sid) }];
</script>

{#snippet end()}{#if mayChange() && listing.data}<button class="link" onclick={() => open(DefaultDialog, { scopes })}>
      {t('Change the setting')}
    </button>{/if}{/snippet}

<Section title={t('HA by default')} {end}>
  <Awaited of={listing} />
  {#if scopes.length}<Table
      name="ha-default-scopes"
      label={t('HA by default')}
      rows={scopes}
      key={row => `/${row.pool}`}
      columns={scopeColumns}
    />{/if}
</Section>
{#if listing.data?.guests.length}
  <Section title={t('Guests')}>
    <Table name="ha-default-guests" label={t('Guests')} rows={listing.data.guests} key={row => row.sid} {columns} {actions} />
  </Section>
{/if}
