<script lang="ts">
  import type { PhysicalDisk } from '../api/answers';
  import { filled } from '../api/edit';
  import { live } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import { diskLabel, isUnused } from '../nodes/disks/disks';
  import Awaited from '../ui/Awaited.svelte';
  import Check from '../ui/Check.svelte';
  import Confirm from '../ui/Confirm.svelte';
  import Field from '../ui/Field.svelte';
  import { plain } from '../ui/forms';
  import { t } from '../ui/words';
  import { finished } from './ceph';
  import { needed } from '../ui/choices.svelte';

  const { nodes, close }: { nodes: string[]; close: () => void } = $props();

  // svelte-ignore state_referenced_locally
  let node = $state(nodes[0] ?? '');
  const chosen = $state({ dev: '', db: '', deviceClass: '', encrypted: false });
  const disks = needed(live<PhysicalDisk[]>(() => `/nodes/${node}/disks/list`, 15));
  const free = $derived((disks.data ?? []).filter(isUnused).map(disk => ({ value: disk.devpath, label: diskLabel(disk) })));
  const dev = $derived(free.some(disk => disk.value === chosen.dev) ? chosen.dev : (free[0]?.value ?? ''));
  const others = $derived(free.filter(disk => disk.value !== dev));
  const db = $derived(others.some(disk => disk.value === chosen.db) ? chosen.db : '');

  async function run() {
    if (!dev) {
      throw new Error(t('{node} has no unused disk.', { node }));
    }
    await finished(
      call(
        'POST',
        `/nodes/${node}/ceph/osd`,
        filled({ dev, db_dev: db, 'crush-device-class': chosen.deviceClass.trim(), encrypted: chosen.encrypted ? '1' : '' }),
      ),
    );
  }
</script>

<Confirm
  title={t('Create an OSD on {node}', { node })}
  text={t('The selected disks are formatted. Only unused disks are listed.')}
  action={t('Create')}
  {run}
  {close}
>
  <Field name="node" label={t('Node')} bind:value={node} options={plain(nodes)} />
  <Awaited of={disks} rows={1} />
  {#if disks.data}
    <Field
      name="dev"
      label={t('Disk')}
      bind:value={() => dev, value => (chosen.dev = value)}
      options={free.length ? free : [{ value: '', label: t('no unused disks') }]}
    />
    {#if others.length}<Field
        name="db_dev"
        label={t('DB disk')}
        bind:value={() => db, value => (chosen.db = value)}
        options={[{ value: '', label: t('Use the OSD’s disk') }, ...others]}
      />{/if}
  {/if}
  <Field
    name="crush-device-class"
    label={t('Device class')}
    known={['hdd', 'ssd', 'nvme']}
    placeholder={t('Automatic')}
    bind:value={chosen.deviceClass}
  />
  <Check name="encrypted" label={t('Encrypt the OSD')} bind:checked={chosen.encrypted} />
</Confirm>
