<script lang="ts">
  // Clones a guest, one of its snapshots or a template.
  import type { FeatureSupport } from '../api/answers';
  import { filled } from '../api/edit';
  import { live } from '../api/live.svelte';
  import { ApiError } from '../api/request';
  import { call } from '../api/session.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import { guestsIn, label, onlineIn, pathOf, type Guest, type Resource } from './guests';
  import { idFlaw, nameFlaw } from './names';
  import { taskWaiter } from './operations';
  import PoolField from './PoolField.svelte';
  import type { Snapshot } from './snapshots';
  import { targetsOn, withRoom, type Storage } from './storages';
  import { beforeSubmit, needed } from '../ui/choices.svelte';

  const { guest, snapshot, close }: { guest: Guest; snapshot: string; close: () => void } = $props();

  // svelte-ignore state_referenced_locally
  const { type, node, name: original, template, status } = guest;
  const isContainer = type === 'lxc';
  const needsSnapshot = isContainer && status === 'running';

  let name = $state(`${original.replace(/[^A-Za-z0-9.]+/g, '-').replace(/^-|-$/g, '')}-copy`);
  let newid = $state('');
  let mode = $state('linked');
  // svelte-ignore state_referenced_locally
  let chosenSource = $state(snapshot);
  let target = $state(node);
  let chosenStorage = $state('');
  let storages = $state.raw<Storage[]>([]);
  let storageTrouble = $state('');
  let poolField = $state<PoolField>();

  const resources = live<Resource[]>(() => '/cluster/resources', 3);
  const snapshots = needed(live<Snapshot[]>(() => (template ? '' : `${pathOf(guest)}/snapshot`), 10));
  const linking = needed(live<FeatureSupport>(() => (template ? `${pathOf(guest)}/feature?feature=clone` : ''), 60));
  const wait = taskWaiter();

  beforeSubmit(
    call<string | number>('GET', '/cluster/nextid').then(
      next => (newid ||= String(next)),
      () => {},
    ),
  );
  targetsOn(node, isContainer ? 'rootdir' : 'images').then(
    known => (storages = known),
    (error: Error) => (storageTrouble = error.message),
  );

  const linkable = $derived(Boolean(template) && linking.data?.hasFeature !== 0);
  const linked = $derived(linkable && mode === 'linked');
  const newestFirst = $derived(
    (snapshots.data ?? []).filter(each => each.name !== 'current').sort((a, b) => (b.snaptime ?? 0) - (a.snaptime ?? 0)),
  );
  const sources = $derived([
    ...(needsSnapshot ? [] : [{ value: '', label: t('current state') }]),
    ...newestFirst.map(each => ({ value: each.name, label: each.name })),
  ]);
  const source = $derived(chosenSource || (sources[0]?.value ?? ''));
  const impossible = $derived(needsSnapshot && snapshots.data !== undefined && sources.length === 0);
  const reachable = $derived(storages.filter(each => each.shared || target === node));
  const storage = $derived(reachable.some(each => each.storage === chosenStorage) ? chosenStorage : '');

  /** The clone is listed as soon as its task begins. */
  let copying = $state(false);
  const checkId = (id: string) => (copying ? undefined : idFlaw(id, guestsIn(resources.data)));

  async function copy() {
    const [badName, badId] = [nameFlaw(name), checkId(newid)];
    if (badName || badId) {
      throw new ApiError(0, '', filled({ name: badName?.text ?? '', newid: badId?.text ?? '' }));
    }
    const id = newid;
    const parameters = filled({
      newid,
      [isContainer ? 'hostname' : 'name']: name,
      snapname: source,
      target: target === node ? '' : target,
      ...(linked ? {} : { full: '1', storage }),
      ...(await poolField?.parameter()),
    });
    copying = true;
    try {
      if (await wait(await call<string>('POST', `${pathOf(guest)}/clone`, parameters))) {
        location.hash = `#/guest/${id}`;
      }
    } finally {
      copying = false;
    }
  }
</script>

<Dialog title={t('Clone {guest}', { guest: label(guest) })} action={impossible ? undefined : t('Clone')} lasting run={copy} {close}>
  {#if impossible}
    <p>{t('A running container can be cloned only from a snapshot. Take a snapshot, or shut the container down first.')}</p>
  {:else}
    <p>
      {t('The clone gets new MAC addresses. It is not started.')}
      {#if status === 'running' && !isContainer && !source}{t('The VM keeps running, but is locked until its disks are copied.')}{/if}
    </p>
    <div class="pair">
      <Field name="name" also={['hostname']} label={isContainer ? t('Host name') : t('Name')} bind:value={name} check={nameFlaw} />
      <Field name="newid" label={t('ID')} bind:value={newid} type="number" check={checkId} />
    </div>
    {#if linkable}
      <Field
        name="full"
        label={t('Mode')}
        bind:value={mode}
        options={[
          { value: 'linked', label: t('Linked clone') },
          { value: 'full', label: t('Full clone') },
        ]}
        hint={linked
          ? t('Stores only its differences from the template, which cannot be removed while the clone exists.')
          : t('Copies all disks, and is independent of the template.')}
      />
    {/if}
    {#if newestFirst.length}
      <Field
        name="snapname"
        label={t('Source')}
        bind:value={() => source, chosen => (chosenSource = chosen)}
        options={sources}
        hint={needsSnapshot ? t('A running container can be cloned only from a snapshot.') : undefined}
      />
    {/if}
    <Field
      name="target"
      label={t('Target node')}
      bind:value={target}
      options={onlineIn(resources.data).map(each => ({ value: each.node, label: each.node }))}
      hint={target === node ? undefined : t('The clone’s disks must be on shared storage.')}
    />
    {#if !linked}
      <Field
        name="storage"
        label={t('Target storage')}
        bind:value={() => storage, chosen => (chosenStorage = chosen)}
        options={[{ value: '', label: t('same as source') }, ...withRoom(reachable)]}
        warning={storageTrouble}
      />
    {/if}
    <PoolField bind:this={poolField} vmid={newid} preferred={guest.pool} />
  {/if}
</Dialog>
