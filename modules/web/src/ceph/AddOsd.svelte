<script lang="ts">
  import { live, lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import { ended } from '../guests/actions';
  import Awaited from '../ui/Awaited.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { size } from '../ui/units';
  import { t } from '../ui/words';

  const { nodes, close }: { nodes: string[]; close: () => void } = $props();

  interface Disk {
    devpath: string;
    size: number;
    type: string;
    model?: string;
    used?: string;
    mounted?: number;
  }

  // svelte-ignore state_referenced_locally
  let node = $state(nodes[0] ?? '');
  let wished = $state('');
  const disks = live<Disk[]>(() => `/nodes/${node}/disks/list`, 15);
  const free = $derived((disks.data ?? []).filter(disk => !disk.used && !disk.mounted));
  const dev = $derived(free.some(disk => disk.devpath === wished) ? wished : (free[0]?.devpath ?? ''));

  async function add() {
    if (!dev) {
      throw new Error(t('{node} has no unused disk.', { node }));
    }
    await ended(await call<string>('POST', `/nodes/${node}/ceph/osd`, { dev }));
    lookAgain(/ceph/);
  }
</script>

<Dialog title={t('Create an OSD')} action={t('Add')} run={add} {close}>
  <p>{t('The OSD uses the entire disk. Only unused disks are listed.')}</p>
  <Field name="node" label={t('Node')} bind:value={node} options={nodes.map(value => ({ value, label: value }))} />
  <Awaited of={disks} rows={1} />
  {#if disks.data}
    <Field name="dev" label={t('Disk')} bind:value={() => dev, value => (wished = value)} options={free.length ? free.map(disk => ({ value: disk.devpath, label: [disk.devpath, size(disk.size), disk.type, disk.model].filter(Boolean).join(', ') })) : [{ value: '', label: t('no unused disks') }]} />
  {/if}
</Dialog>
