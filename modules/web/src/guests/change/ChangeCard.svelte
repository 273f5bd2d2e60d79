<script lang="ts">
  import { ownPermissions } from '../../api/session.svelte';
  import Dialog from '../../ui/Dialog.svelte';
  import Field from '../../ui/Field.svelte';
  import { t } from '../../ui/words';
  import { label } from '../actions';
  import { DEFAULT_BRIDGE, networkChoice } from '../allowed';
  import { bridgesOn } from '../bridges';
  import { cardOf } from '../hardware';
  import { written } from '../property';
  import { change, type Subject } from './change';

  const { guest, config, part, close }: Subject = $props();

  const MODELS = ['virtio', 'e1000', 'e1000e', 'rtl8139', 'vmxnet3'];

  // svelte-ignore state_referenced_locally
  const isNew = !(part.key in config);
  // svelte-ignore state_referenced_locally
  const { parts, model: had } = cardOf(String(config[part.key] ?? `virtio,bridge=${DEFAULT_BRIDGE}`));
  const address = parts.get(had) ?? '';
  let model = $state(had);
  let bridge = $state(parts.get('bridge') ?? '');
  let tag = $state(parts.get('tag') ?? '');
  let plugged = $state(parts.get('link_down') !== '1');
  let out = $state(false);
  let bridges = $state.raw<string[]>([DEFAULT_BRIDGE]);

  // svelte-ignore state_referenced_locally
  const looked = Promise.all([ownPermissions(), bridgesOn(guest.node)]).then(([permissions, existing]) => {
    const choice = networkChoice(permissions, existing, { bridge, vlan: tag });
    bridges = choice.bridges;
    if (isNew && bridge === DEFAULT_BRIDGE && !tag) {
      ({ bridge, vlan: tag } = choice.network);
    }
  });

  function value() {
    const rest = [...parts].filter(([name]) => !['model', had, 'bridge', 'tag', 'link_down'].includes(name));
    return written(new Map([address ? [model, address] : ['model', model], ['bridge', bridge], ['tag', tag], ['link_down', plugged ? '' : '1'], ...rest] as [string, string][]), 'model');
  }

  async function save() {
    await looked;
    await change(guest, config, { [part.key]: out ? '' : value() });
  }
</script>

<Dialog title={isNew ? t('Add a network device to {guest}', { guest: label(guest) }) : t('{part} of {guest}', { part: part.label, guest: label(guest) })} action={out ? t('Remove') : isNew ? t('Add') : t('Save')} danger={out} run={save} {close}>
  <div class="pair even">
    <Field name={part.key} label={t('Bridge')} bind:value={bridge} known={bridges} hint={bridges.length ? undefined : t('You do not have the SDN.Use privilege on any bridge of this node.')} />
    <Field name="tag" label="VLAN" bind:value={tag} type="number" placeholder={t('none')} />
  </div>
  <Field name="model" label={t('Model')} bind:value={model} options={MODELS.map(each => ({ value: each, label: each === 'virtio' ? t('virtio (fastest)') : each }))} />
  <label class="check"><input type="checkbox" bind:checked={plugged} /> {t('Connected')}</label>
  {#if !isNew}<label class="check"><input type="checkbox" bind:checked={out} /> {t('Remove this network device')}</label>{/if}
</Dialog>
