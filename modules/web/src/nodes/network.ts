// A node's network interfaces, as its own file and the kernel have them.
export interface Interface {
  iface: string;
  type: string;
  active?: number;
  autostart?: number;
  cidr?: string;
  gateway?: string;
  cidr6?: string;
  gateway6?: string;
  mtu?: string;
  bridge_ports?: string;
  bridge_vlan_aware?: number;
  slaves?: string;
  bond_mode?: string;
  'vlan-raw-device'?: string;
  'vlan-id'?: string;
  comments?: string;
}

/** What can be set of each type, beside its addresses. */
const OWN: Record<string, (keyof Interface)[]> = {
  bridge: ['bridge_ports', 'bridge_vlan_aware'],
  bond: ['slaves', 'bond_mode'],
  vlan: ['vlan-raw-device', 'vlan-id'],
};

const COMMON: (keyof Interface)[] = ['cidr', 'gateway', 'cidr6', 'gateway6', 'mtu', 'comments'];

/** Whether an interface of that type has this setting. */
export const has = (type: string, setting: keyof Interface) => COMMON.includes(setting) || (OWN[type] ?? []).includes(setting);

export type Wish = Partial<Record<keyof Interface, string>>;

/** The API parameters: the filled-in settings, and the names of those that were cleared. */
export function changed(type: string, wish: Wish, before: Interface | undefined): Record<string, string> {
  const settings = [...COMMON, ...(OWN[type] ?? [])];
  const given = settings.filter(key => (wish[key] ?? '').trim());
  const gone = settings.filter(key => !(wish[key] ?? '').trim() && before?.[key] !== undefined);
  return { type, autostart: '1', ...Object.fromEntries(given.map(key => [key, (wish[key] ?? '').trim()])), ...(gone.length ? { delete: gone.join(',') } : {}) };
}
