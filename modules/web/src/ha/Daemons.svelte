<script lang="ts">
  // The HA manager, and each node's resource manager and watchdog.
  import type { Answer } from '../api/live.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import type { Column } from '../ui/columns';
  import { coded, say, translated, type Coded } from '../ui/messages';
  import Section from '../ui/Section.svelte';
  import Table from '../ui/Table.svelte';
  import { moment } from '../ui/units';
  import { t } from '../ui/words';
  import Problem from './Problem.svelte';
  import { daemonWord, rowOf, type StatusRow } from './status';

  const { status, unsure }: { status: Answer<StatusRow[]>; unsure: boolean } = $props();

  const all = $derived(status.data ?? []);
  const master = $derived(rowOf(all, 'master'));
  const rows = $derived(all.filter(row => row.type === 'lrm'));

  function stateText(row: StatusRow): string {
    const state = daemonWord(row['daemon-state']);
    return unsure && row['daemon-state'] === 'active' ? t('unknown (last known: {state})', { state }) : state;
  }

  /** The row reads "NODE (STATE; profile …)". */
  function watchdog(node: string): string {
    const row = all.find(each => each.id === `watchdog:${node}`) ?? {};
    const line = coded(row, 'status');
    return line?.code === 'ha-status.watchdog' ? translated(line.args.state as Coded) : say(row, 'status');
  }

  const columns: Column<StatusRow>[] = [
    { id: 'node', label: t('Node'), text: row => row.node },
    { id: 'crm', label: t('HA manager (CRM)'), text: row => (master?.node === row.node ? stateText(master) : '') },
    { id: 'lrm', label: t('Resource manager (LRM)'), text: stateText },
    { id: 'watchdog', label: t('Watchdog'), text: row => watchdog(row.node) },
    { id: 'seen', label: t('Last heartbeat'), text: row => (row.timestamp ? moment(row.timestamp) : ''), order: row => row.timestamp ?? 0 },
  ];
</script>

<Section title={t('HA services')}>
  <Awaited of={status} />
  {#if rows.length}<Table name="ha-services" label={t('HA services')} {rows} key={row => row.id} {columns} />{/if}
  {#each all.filter(row => row.type === 'notice') as notice, index (index)}<Problem text={say(notice, 'status')} />{/each}
</Section>
