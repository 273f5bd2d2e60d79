<script lang="ts">
  import type { CephOsd, OsdTree } from '../api/answers';
  import { live } from '../api/live.svelte';
  import { call, isRoot } from '../api/session.svelte';
  import { confirm, open } from '../frame/dialogs.svelte';
  import { attempt } from '../frame/messages.svelte';
  import type { Choice } from '../ui/choice';
  import type { Column } from '../ui/columns';
  import Icon from '../ui/Icon.svelte';
  import Meter from '../ui/Meter.svelte';
  import TableSection from '../ui/TableSection.svelte';
  import { sizeOf } from '../ui/units';
  import { t } from '../ui/words';
  import AddOsd from './AddOsd.svelte';
  import { finished, mayChange, osdsIn, type CephProperties } from './ceph';
  import { serviceActions } from './services';

  const { node, nodes }: CephProperties = $props();

  const tree = live<OsdTree>(() => `/nodes/${node}/ceph/osd`, 10);
  const rows = $derived(osdsIn(tree.data?.root).sort((a, b) => a.host.localeCompare(b.host) || a.id - b.id));
  const isUp = (osd: CephOsd) => osd.status === 'up';

  const markOut = (osd: CephOsd) =>
    confirm({
      title: t('Mark {name} on {node} out', { name: osd.name, node: osd.host }),
      text: t('Ceph moves its data to other OSDs, which loads the disks and the network until it is done.'),
      action: t('Mark out'),
      run: () => finished(call('POST', `/nodes/${node}/ceph/osd/${osd.id}/out`)),
    });

  const destroy = (osd: CephOsd) =>
    confirm({
      title: t('Destroy {name} on {node}', { name: osd.name, node: osd.host }),
      text: t('The OSD is removed and its disk is wiped. This is refused while its data is still needed.'),
      action: t('Destroy'),
      typed: osd.name,
      run: () => finished(call('DELETE', `/nodes/${osd.host}/ceph/osd/${osd.id}`, { cleanup: '1' })),
    });

  function actions(osd: CephOsd): Choice[] {
    const failed = t('Could not change {name}', { name: osd.name });
    const reachable = nodes.includes(osd.host);
    return [
      osd.in
        ? { label: t('Mark out…'), run: () => markOut(osd) }
        : {
            label: t('Mark in'),
            hint: t('Ceph places data on it again'),
            run: () => attempt(failed, () => finished(call('POST', `/nodes/${node}/ceph/osd/${osd.id}/in`))),
          },
      ...(reachable ? serviceActions(osd.name, osd.host, isUp(osd)) : []),
      ...(reachable && isRoot() && !osd.in ? [{ label: t('Destroy…'), danger: true, run: () => destroy(osd) }] : []),
    ];
  }

  const used = (osd: CephOsd) => (osd.total_space ? sizeOf(osd.bytes_used, osd.total_space) : '');
  const columns: Column<CephOsd>[] = [
    { id: 'name', label: 'OSD', text: osd => osd.name },
    { id: 'host', label: t('Node'), text: osd => osd.host },
    { id: 'status', label: t('Status'), text: osd => [isUp(osd) ? t('up') : t('down'), ...(osd.in ? [] : [t('marked out')])].join(', ') },
    { id: 'class', label: t('Device class'), text: osd => osd.device_class ?? '' },
    { id: 'pgs', label: 'PGs', right: true, optional: true, text: osd => String(osd.pgs ?? '') },
    { id: 'usage', label: t('Usage'), text: used, order: osd => osd.bytes_used / (osd.total_space || 1) },
  ];
</script>

{#snippet name(osd: CephOsd)}<Icon shape={isUp(osd) && osd.in ? 'ok' : 'warn'} tone={!isUp(osd) ? 'bad' : osd.in ? 'ok' : 'warn'} />
  <span class="name">{osd.name}</span>{/snippet}
{#snippet usage(osd: CephOsd)}{#if osd.total_space}<Meter share={osd.bytes_used / osd.total_space} text={used(osd)} />{/if}{/snippet}

<TableSection
  name="ceph-osds"
  title={t('OSDs')}
  of={tree}
  {rows}
  key={osd => osd.name}
  {columns}
  cells={{ name, usage }}
  actions={mayChange() ? actions : undefined}
  buttons={isRoot() ? [{ label: t('Create an OSD'), run: () => open(AddOsd, { nodes }) }] : []}
  empty={t('No OSDs yet. Start with one on each of three nodes.')}
/>
