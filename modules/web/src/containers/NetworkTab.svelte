<script lang="ts">
  // A container's network interfaces.
  import { isOn } from '../api/edit';
  import type { Guest } from '../guests/guests';
  import { free, type Config } from '../guests/hardware';
  import { listed } from '../guests/settings/common';
  import { edit, mayChange, removal } from '../guests/settings/editing';
  import type { Kind } from '../guests/settings/kinds';
  import SettingList from '../guests/settings/SettingList.svelte';
  import { partsAt } from '../guests/settings/values';
  import { t } from '../ui/words';

  const { guest }: { guest: Guest } = $props();

  const INTERFACES_MAX = 32;

  const isInterface = (key: string) => /^net\d+$/.test(key);
  const countIn = (config: Config) => Object.keys(config).filter(isInterface).length;

  function text(config: Config, key: string) {
    const {
      name,
      bridge,
      tag,
      trunks,
      ip,
      gw,
      ip6,
      gw6,
      hwaddr,
      mtu,
      rate,
      firewall,
      link_down: down,
    } = Object.fromEntries(partsAt(config, key));
    const gateway = (address?: string) => address && t('gateway {address}', { address });
    return listed(
      name,
      bridge ?? t('no bridge'),
      tag && t('VLAN {n}', { n: tag }),
      trunks && t('VLAN trunks {list}', { list: trunks }),
      { dhcp: 'DHCP', manual: t('IPv{n} set in the container', { n: 4 }) }[ip] ?? ip,
      gateway(gw),
      { dhcp: 'DHCPv6', auto: 'SLAAC', manual: t('IPv{n} set in the container', { n: 6 }) }[ip6] ?? ip6,
      gateway(gw6),
      hwaddr,
      mtu && `MTU ${mtu}`,
      rate && t('at most {n} MB/s', { n: rate }),
      isOn(firewall) && t('firewall'),
      isOn(down) && t('disconnected'),
    );
  }

  const kind: Kind = {
    matches: isInterface,
    label: key => t('Network device {key}', { key }),
    text,
    privileges: ['VM.Config.Network'],
    editor: () => import('./EditInterface.svelte'),
    actions: subject => [
      removal(subject, t('The container loses this interface and its connections at once. Its MAC address is not kept.')),
    ],
  };
</script>

<SettingList {guest} title={t('Network')} kinds={[kind]}>
  {#snippet end(config)}
    {#if mayChange(guest, kind) && countIn(config) < INTERFACES_MAX}<button
        class="button is-main"
        onclick={() => edit(kind, { guest, config, key: free(config, 'net'), label: t('Network device') })}
      >
        {t('Add a network device')}
      </button>{/if}
  {/snippet}
  {#snippet children(config)}
    {#if countIn(config) === 0}<p class="empty">{t('This container has no network device.')}</p>{/if}
  {/snippet}
</SettingList>
