// A node's network interfaces, and the form that stages a change of one.
import type { HostInterface } from '../api/answers';
import { edits, filled, type Values } from '../api/edit';
import { lookAgain } from '../api/live.svelte';
import { call } from '../api/session.svelte';
import { asValues, openForm, plain, type FormField } from '../ui/forms';
import { t } from '../ui/words';

export const typeLabel = (type: string) =>
  ({ bridge: t('Linux bridge'), bond: t('Linux bond'), vlan: t('Linux VLAN'), eth: t('Network device'), unknown: t('Unknown') })[type] ??
  type;

const BOND_MODES = ['active-backup', '802.3ad', 'balance-rr', 'balance-xor', 'balance-tlb', 'balance-alb', 'broadcast'];

function fields(all: HostInterface[], stored?: HostInterface): FormField[] {
  const known = all.filter(card => card.type === 'eth' || card.type === 'bond').map(card => card.iface);
  const of = (type: string) => (values: Values) => (stored?.type ?? values.type) === type;
  return [
    {
      name: 'type',
      label: t('Type'),
      options: ['bridge', 'bond', 'vlan'].map(value => ({ value, label: typeLabel(value) })),
      when: () => !stored,
    },
    { name: 'iface', label: t('Name'), required: true, placeholder: 'vmbr1, bond0, eno1.40', when: () => !stored },
    {
      name: 'bridge_ports',
      label: t('Ports'),
      known,
      hint: t('Leave empty for a bridge that only connects guests to each other.'),
      when: of('bridge'),
    },
    { name: 'bridge_vlan_aware', label: t('VLAN aware'), type: 'check', when: of('bridge') },
    { name: 'slaves', label: t('Ports'), known, placeholder: 'eno1 eno2', when: of('bond') },
    { name: 'bond_mode', label: t('Bond mode'), options: plain(BOND_MODES), when: of('bond') },
    { name: 'vlan-raw-device', label: t('VLAN raw device'), known, when: of('vlan') },
    { name: 'vlan-id', label: t('VLAN'), type: 'number', when: of('vlan') },
    { name: 'cidr', also: ['address', 'netmask'], label: t('IPv4 address'), placeholder: '10.0.0.2/24' },
    { name: 'gateway', label: t('IPv4 gateway') },
    { name: 'cidr6', also: ['address6', 'netmask6'], label: t('IPv6 address'), placeholder: '2001:db8::2/64' },
    { name: 'gateway6', label: t('IPv6 gateway') },
    { name: 'mtu', label: 'MTU', type: 'number', placeholder: '1500' },
    { name: 'comments', label: t('Comment') },
    { name: 'autostart', label: t('Autostart'), type: 'check', hint: t('Brings the interface up when the node boots.') },
  ];
}

/** @param stored absent for a new interface */
export const editInterface = (node: string, all: HostInterface[], stored?: HostInterface) =>
  openForm({
    title: stored ? t('{name} on {node}', { name: stored.iface, node }) : t('Add an interface on {node}', { node }),
    action: t('Save as pending'),
    fields: fields(all, stored),
    initial: stored ? asValues({ ...stored, comments: stored.comments?.trim() }) : { autostart: '1' },
    save: async (values, before) => {
      if (stored) {
        await call('PUT', `/nodes/${node}/network/${encodeURIComponent(stored.iface)}`, { type: stored.type, ...edits(before, values) });
      } else {
        await call('POST', `/nodes/${node}/network`, filled(values));
      }
      lookAgain(/network/);
    },
  });
