<script lang="ts">
  // Creates a guest with working defaults; only a name is required.
  import { lookAgain, type Answer } from '../api/live.svelte';
  import { call, may, ownPermissions } from '../api/session.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { size } from '../ui/units';
  import { t } from '../ui/words';
  import { allocatable, DEFAULT_BRIDGE, networkChoice } from './allowed';
  import { bridgesOn } from './bridges';
  import { creation } from './creation';
  import { guestsIn, onlineIn, type Guest, type NodeRow, type Resource } from './guests';
  import { freeId, idFlaw, nameFlaw } from './names';
  import PoolField from './PoolField.svelte';
  import { imagesOn, usable, withRoom, type Storage } from './storages';
  import { ended, label } from './actions';

  const { resources, close }: { resources: Answer<Resource[]>; close: () => void } = $props();

  /** NaN without Sys.Audit on the node. */
  const room = (row: NodeRow) => row.maxmem - row.mem;

  // What there was when the dialog was opened: nothing moves under the pointer.
  // svelte-ignore state_referenced_locally
  const guests = guestsIn(resources.data);
  // svelte-ignore state_referenced_locally
  const nodes = onlineIn(resources.data).sort((a, b) => room(b) - room(a));
  const templates = guests.filter(guest => guest.template && guest.type === 'qemu');

  let name = $state('');
  let vmid = $state(freeId(guests));
  let source = $state<'iso' | 'template' | 'net'>('iso');
  let template = $state(String(templates[0]?.vmid ?? ''));
  let image = $state('');
  let system = $state('l26');
  let node = $state(nodes[0]?.node ?? '');
  let cores = $state('2');
  let memoryGib = $state('4');
  let diskGib = $state('32');
  let storage = $state('');
  let bridge = $state(DEFAULT_BRIDGE);
  let vlan = $state('');
  let ha = $state(true);
  let start = $state(may('VM.PowerMgmt'));
  let poolField: PoolField;

  let disks = $state.raw<Storage[]>([]);
  let images = $state.raw<string[]>([]);
  let bridges = $state.raw<string[]>([DEFAULT_BRIDGE]);

  const original = $derived(source === 'template' ? templates.find(each => String(each.vmid) === template) : undefined);
  const chosen = $derived(disks.find(each => each.storage === storage));
  const mayUseHa = $derived(nodes.length > 1 && may('Sys.Console') && chosen?.shared === 1);

  call<{ vmid?: number } | string | number>('GET', '/cluster/nextid').then(
    next => (vmid = String(next)),
    () => {},
  );

  /** The node's resources, which may take a moment to load. */
  let looked = Promise.resolve();

  $effect(() => {
    const where = original?.node ?? node;
    if (where) {
      looked = look(where);
    }
  });

  async function look(where: string) {
    const [permissions, storages, existing] = await Promise.all([ownPermissions(), call<Storage[]>('GET', `/nodes/${where}/storage`).catch(() => []), bridgesOn(where)]);
    disks = allocatable(permissions, usable(storages, 'images'));
    if (!disks.some(each => each.storage === storage)) {
      storage = (disks.find(each => each.shared) ?? disks[0])?.storage ?? '';
    }
    const choice = networkChoice(permissions, existing, { bridge, vlan });
    bridges = choice.bridges;
    ({ bridge, vlan } = choice.network);
    if (source === 'iso') {
      images = await imagesOn(where, storages);
      image = images.includes(image) ? image : (images[0] ?? '');
    }
  }

  async function make() {
    const [pool] = await Promise.all([poolField.parameter(), looked]);
    if (!storage) {
      throw new Error(t('This node has no active storage for disk images: add one, or select another node.'));
    }
    const copy = original as Guest | undefined;
    const where = copy?.node ?? node;
    const task = copy
      ? await call<string>('POST', `/nodes/${where}/qemu/${copy.vmid}/clone`, { newid: vmid, name, ...pool, ...(storage ? { storage } : {}) })
      : await call<string>('POST', `/nodes/${where}/qemu`, {
          ...creation({ vmid, name, cores, memoryGib, storage: chosen, diskGib, bridge, vlan, image: source === 'iso' ? image : '', windows: system === 'win11', start }),
          ...pool,
        });
    lookAgain(/tasks/);
    await ended(task);
    if (copy && start) {
      await ended(await call<string>('POST', `/nodes/${where}/qemu/${vmid}/status/start`));
    }
    if (ha && mayUseHa) {
      await call('POST', '/cluster/ha/resources', { sid: `vm:${vmid}`, state: start ? 'started' : 'stopped' });
    }
    lookAgain();
    location.hash = `#/guest/${vmid}`;
  }
</script>

{#snippet starts()}<label class="check"><input type="checkbox" bind:checked={start} /> {t('Start after creation')}</label>{/snippet}

<Dialog title={t('Create VM')} action={start ? t('Create and start') : t('Create')} wide run={make} {close} aside={starts}>
  <div class="columns c-form">
    <div class="stack">
      <div class="pair">
        <Field name="name" label={t('Name')} bind:value={name} check={nameFlaw} />
        <Field name="vmid" also={['newid']} label={t('ID')} bind:value={vmid} hint={t('next free ID')} type="number" check={value => idFlaw(value, guests)} />
      </div>
      <PoolField bind:this={poolField} {vmid} preferred={original?.pool} />
      <fieldset class="field">
        <legend>{t('Operating system')}</legend>
        <div class="cards">
          <label class="card"><span class="check"><input type="radio" bind:group={source} value="iso" /><b>{t('From an ISO image')}</b></span><span class="dim">{t('install it through the console')}</span></label>
          <label class="card"><span class="check"><input type="radio" bind:group={source} value="template" disabled={templates.length === 0} /><b>{t('From a template')}</b></span><span class="dim">{templates.length ? t('a clone, ready to use') : t('no templates yet')}</span></label>
          <label class="card"><span class="check"><input type="radio" bind:group={source} value="net" /><b>{t('Network boot')}</b></span><span class="dim">{t('with an empty disk')}</span></label>
        </div>
      </fieldset>
      {#if source === 'template'}
        <Field name="template" label={t('Template')} bind:value={template} options={templates.map(each => ({ value: String(each.vmid), label: `${label(each)}, ${each.node}` }))} />
      {:else}
        <div class="pair even">
          {#if source === 'iso'}
            <Field name="ide2" label={t('ISO image')} bind:value={image} options={images.length ? images.map(each => ({ value: each, label: each })) : undefined} placeholder="local:iso/debian-13.iso" />
          {/if}
          <Field name="ostype" label={t('OS type')} bind:value={system} options={[{ value: 'l26', label: 'Linux' }, { value: 'win11', label: 'Windows' }]} />
        </div>
      {/if}
    </div>
    <div class="stack">
      {#if !original}
        <Field name="node" label={t('Node')} bind:value={node} options={nodes.map(each => ({ value: each.node, label: Number.isNaN(room(each)) ? each.node : t('{node}, {size} free', { node: each.node, size: size(room(each)) }) }))} />
        <div class="pair even">
          <Field name="cores" label={t('Cores')} bind:value={cores} type="number" />
          <Field name="memory" label={t('Memory, GiB')} bind:value={memoryGib} type="number" />
        </div>
      {/if}
      <div class="pair even">
        {#if !original}<Field name="scsi0" label={t('Disk, GiB')} bind:value={diskGib} type="number" />{/if}
        <Field name="storage" label={t('Storage')} bind:value={storage} options={withRoom(disks)} />
      </div>
      {#if !original}
        <div class="pair even">
          <Field name="net0" label={t('Bridge')} bind:value={bridge} known={bridges} placeholder={t('no network device')} hint={bridges.length ? undefined : t('You do not have the SDN.Use privilege on any bridge of this node.')} />
          <Field name="tag" label="VLAN" bind:value={vlan} type="number" placeholder={t('none')} />
        </div>
      {/if}
      <label class="check"><input type="checkbox" bind:checked={ha} disabled={!mayUseHa} /> <span>{t('High availability: fail over if the node fails')}{#if !mayUseHa}<br /><span class="dim">{t('Requires a second node and shared storage.')}</span>{/if}</span></label>
    </div>
  </div>
</Dialog>
