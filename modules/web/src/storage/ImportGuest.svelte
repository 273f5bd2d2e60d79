<script lang="ts">
  // Creates a VM from an OVA archive or an OVF descriptor.
  import type { ImportMetadata, HostInterface } from '../api/answers';
  import { filled } from '../api/edit';
  import { live, lookAgain } from '../api/live.svelte';
  import { call, mayOn } from '../api/session.svelte';
  import { ended } from '../guests/operations';
  import type { Guest } from '../guests/guests';
  import { nameFlaw } from '../guests/names';
  import PoolField from '../guests/PoolField.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { MIB } from '../ui/sizes';
  import { size } from '../ui/units';
  import { t } from '../ui/words';
  import NewIdField from './NewIdField.svelte';
  import TargetField from './TargetField.svelte';
  import { fileName, storagePath, type Stored } from './volumes';
  import { needed } from '../ui/choices.svelte';

  const { volume, guests, close }: { volume: Stored; guests: Guest[]; close: () => void } = $props();

  const metadata = needed(
    live<ImportMetadata>(() => `${storagePath(volume)}/import-metadata?volume=${encodeURIComponent(volume.volid)}`, 3600),
  );
  const networks = needed(live<HostInterface[]>(() => `/nodes/${volume.node}/network?type=any_bridge`, 60));
  const bridges = $derived(
    (networks.data ?? []).map(each => each.iface).filter(name => mayOn(`/sdn/zones/localnetwork/${name}`, 'SDN.Use')),
  );

  let vmid = $state('');
  let name = $state('');
  let chosenBridge = $state<string>();
  let idField = $state<NewIdField>();
  let target = $state<TargetField>();
  let poolField = $state<PoolField>();

  const bridge = $derived(chosenBridge ?? bridges[0] ?? '');

  async function run() {
    const [pool] = await Promise.all([poolField?.parameter(), idField?.ready()]);
    const storage = target?.storage();
    const format = target?.format() ?? '';
    if (!metadata.data || !storage) {
      throw new Error(t('Select a storage first.'));
    }
    const { 'create-args': given, disks, net } = metadata.data;
    const options = [
      ...Object.entries(given).map(([key, value]) => [key, String(value)]),
      ...Object.entries(disks).map(([key, source]) => [key, `${storage}:0,import-from=${source}${format}`]),
      ...Object.entries(net).map(([key, { model }]) => [key, bridge && `${model},bridge=${bridge}`]),
      ['efidisk0', given.bios === 'ovmf' ? `${storage}:1,efitype=4m${format}` : ''],
      ['boot', Object.keys(disks).length ? `order=${Object.keys(disks)[0]}` : ''],
    ];
    const task = await call<string>('POST', `/nodes/${volume.node}/qemu`, {
      ...filled(Object.fromEntries(options)),
      ...filled({ name }),
      vmid,
      ...pool,
    });
    lookAgain(/tasks/);
    await ended(task);
    lookAgain();
    if (idField) {
      location.hash = `#/guest/${vmid}`;
    }
  }
</script>

<Dialog
  title={t('Import {name} on {node}', { name: fileName(volume), node: volume.node })}
  action={metadata.data && t('Import the VM')}
  lasting
  {run}
  {close}
>
  <Awaited of={metadata} />
  {#if metadata.data}
    {const { 'create-args': given, disks, net } = $derived(metadata.data)}
    <dl class="props">
      <div>
        <dt>{t('Cores')}</dt>
        <dd>{given.cores}</dd>
      </div>
      {#if given.memory}<div>
          <dt>{t('Memory')}</dt>
          <dd>{size(Number(given.memory) * MIB)}</dd>
        </div>{/if}
      <div>
        <dt>{t('Disks')}</dt>
        <dd>{Object.keys(disks).join(', ')}</dd>
      </div>
    </dl>
    <div class="pair">
      <Field
        name="name"
        label={t('Name')}
        bind:value={name}
        placeholder={given.name?.toString()}
        check={text => (text ? nameFlaw(text) : undefined)}
      />
      <NewIdField bind:this={idField} {guests} bind:value={vmid} />
    </div>
    <TargetField bind:this={target} node={volume.node} content="images" />
    {#if Object.keys(net).length}
      <Field
        name="net0"
        label={t('Bridge')}
        bind:value={() => bridge, value => (chosenBridge = value)}
        options={[...bridges.map(value => ({ value, label: value })), { value: '', label: t('none') }]}
      />
    {/if}
    <PoolField bind:this={poolField} {vmid} />
  {/if}
</Dialog>
