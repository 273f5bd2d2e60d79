<script lang="ts">
  import { ApiError } from '../../api/request';
  import { ownPermissions } from '../../api/session.svelte';
  import { t } from '../../ui/words';
  import { DEFAULT_BRIDGE, networkChoice } from '../allowed';
  import { bridgesOn } from '../bridges';
  import ConfigDialog from '../settings/ConfigDialog.svelte';
  import { Draft } from '../settings/draft.svelte';
  import Input from '../settings/Input.svelte';
  import { named, type Editor } from '../settings/kinds';
  import { valueAt } from '../settings/values';
  import { CARDS } from './names';
  import { beforeSubmit } from '../../ui/choices.svelte';

  const editor: Editor = $props();

  // svelte-ignore state_referenced_locally
  const { guest, config, key } = editor;
  const adding = !(key in config);
  const [bridge, tag] = [`${key}.bridge`, `${key}.tag`];
  const draft = new Draft(config, adding ? { [`${key}.model`]: 'virtio', [bridge]: DEFAULT_BRIDGE } : {});
  let bridges = $state.raw([DEFAULT_BRIDGE]);

  beforeSubmit(
    Promise.all([ownPermissions(), bridgesOn(guest.node)]).then(([permissions, existing]) => {
      const choice = networkChoice(permissions, existing, { bridge: draft.get(bridge), vlan: draft.get(tag) });
      bridges = choice.bridges;
      if (adding && draft.get(bridge) === DEFAULT_BRIDGE && !draft.get(tag)) {
        draft.set(bridge, choice.network.bridge);
        draft.set(tag, choice.network.vlan);
      }
    }),
  );

  /** A device without a bridge would reach the host's own networks. */
  function decide() {
    if (!draft.get(bridge).trim() && (adding || valueAt(config, bridge))) {
      throw new ApiError(0, '', { [bridge]: t('A bridge is required.') });
    }
    return {};
  }
</script>

<ConfigDialog {...editor} {adding} {draft} {decide}>
  <div class="pair even">
    <Input
      at={bridge}
      label={t('Bridge')}
      known={bridges}
      hint={bridges.length ? undefined : t('You do not have the SDN.Use privilege on any bridge of this node.')}
    />
    <Input at={tag} label={t('VLAN tag')} type="number" placeholder={t('none')} />
  </div>
  <div class="pair even">
    <Input at="{key}.model" label={t('Model')} options={named(CARDS)} hint={t('VirtIO is the fastest. Windows needs a driver for it.')} />
    <Input at="{key}.macaddr" label={t('MAC address')} mono placeholder={t('generated')} />
  </div>
  <div class="pair even">
    <Input at="{key}.mtu" label="MTU" type="number" placeholder={t('default')} hint={t('VirtIO only.')} />
    <Input at="{key}.rate" label={t('Rate limit (MB/s)')} placeholder={t('unlimited')} />
    <Input at="{key}.queues" label={t('Multiqueue')} type="number" placeholder={t('none')} hint={t('VirtIO only.')} />
  </div>
  <Input
    at="{key}.firewall"
    label={t('Firewall')}
    absent={false}
    hint={t('Filters this device while the firewalls of the guest and the cluster are enabled.')}
  />
  <Input at="{key}.link_down" label={t('Disconnect')} absent={false} hint={t('As if the cable were unplugged.')} />
</ConfigDialog>
