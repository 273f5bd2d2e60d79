<script lang="ts">
  // Adds or edits a container's network interface.
  import { ApiError } from '../api/request';
  import { ownPermissions } from '../api/session.svelte';
  import { DEFAULT_BRIDGE, networkChoice } from '../guests/allowed';
  import { bridgesOn } from '../guests/bridges';
  import ConfigDialog from '../guests/settings/ConfigDialog.svelte';
  import { Draft } from '../guests/settings/draft.svelte';
  import Input from '../guests/settings/Input.svelte';
  import type { Editor } from '../guests/settings/kinds';
  import { valueAt } from '../guests/settings/values';
  import { t } from '../ui/words';
  import { requireAddresses } from './addresses';
  import AddressFields from './AddressFields.svelte';
  import { beforeSubmit } from '../ui/choices.svelte';

  const editor: Editor = $props();

  // svelte-ignore state_referenced_locally
  const { guest, config, key } = editor;
  const adding = !(key in config);
  const at = (part: string) => `${key}.${part}`;
  const draft = new Draft(
    config,
    adding ? { [at('name')]: key.replace('net', 'eth'), [at('bridge')]: DEFAULT_BRIDGE, [at('ip')]: 'dhcp' } : {},
  );
  const get = (part: string) => draft.get(at(part));
  const set = (part: string) => (value: string) => draft.set(at(part), value);
  let bridges = $state.raw([DEFAULT_BRIDGE]);

  beforeSubmit(
    Promise.all([ownPermissions(), bridgesOn(guest.node)]).then(([permissions, existing]) => {
      const choice = networkChoice(permissions, existing, { bridge: get('bridge'), vlan: get('tag') });
      bridges = choice.bridges;
      if (adding && get('bridge') === DEFAULT_BRIDGE && !get('tag')) {
        set('bridge')(choice.network.bridge);
        set('tag')(choice.network.vlan);
      }
    }),
  );

  function decide() {
    if (!get('name').trim()) {
      throw new ApiError(0, '', { [at('name')]: t('A name is required.') });
    }
    requireAddresses(key, get('ip'), get('ip6'));
    return {};
  }
</script>

<ConfigDialog {...editor} {adding} {draft} {decide}>
  <div class="pair even">
    <Input at={at('name')} label={t('Name')} />
    <Input
      at={at('bridge')}
      label={t('Bridge')}
      known={bridges}
      placeholder={t('no bridge')}
      hint={bridges.length ? undefined : t('You do not have the SDN.Use privilege on any bridge of this node.')}
    />
    <Input at={at('tag')} label={t('VLAN tag')} type="number" placeholder={t('none')} />
  </div>
  <AddressFields {key} family={4} bind:ip={() => get('ip'), set('ip')} bind:gateway={() => get('gw'), set('gw')} />
  <AddressFields {key} family={6} bind:ip={() => get('ip6'), set('ip6')} bind:gateway={() => get('gw6'), set('gw6')} />
  <div class="pair even">
    <Input at={at('hwaddr')} label={t('MAC address')} mono placeholder={valueAt(config, at('hwaddr')) || t('generated')} />
    <Input at={at('mtu')} label="MTU" type="number" placeholder={t('default')} />
    <Input at={at('rate')} label={t('Rate limit (MB/s)')} placeholder={t('unlimited')} />
  </div>
  <Input
    at={at('host-managed')}
    label={t('Host-managed')}
    absent={false}
    hint={t('The host sets the addresses and runs the DHCP client, as an application container needs.')}
  />
  <Input
    at={at('firewall')}
    label={t('Firewall')}
    absent={false}
    hint={t('Filters this device while the firewalls of the guest and the cluster are enabled.')}
  />
  <Input at={at('link_down')} label={t('Disconnect')} absent={false} hint={t('As if the cable were unplugged.')} />
</ConfigDialog>
