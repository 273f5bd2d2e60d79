// Fence devices as the API returns them, and as their form edits them.
import type { FenceDeviceRow } from '../api/answers';

/** Without secrets. */
export type FenceDevice = FenceDeviceRow;

export type Kind = 'ipmi' | 'redfish' | 'snmp' | 'pdu' | 'other';

interface KindFacts {
  /** By agent, its products. */
  agents: Record<string, string>;
  /** The options that have a field, with their values for a new device. */
  options: Record<string, string>;
}

export const KINDS: Record<Kind, KindFacts> = {
  ipmi: {
    agents: { fence_ipmilan: 'IPMI', fence_idrac: 'Dell iDRAC', fence_ilo4: 'HPE iLO 4', fence_ilo5: 'HPE iLO 5', fence_imm: 'Lenovo IMM' },
    options: { ipport: '', lanplus: '1', cipher: '', power_wait: '0' },
  },
  redfish: { agents: { fence_redfish: 'Redfish' }, options: { ipport: '', systems_uri: '', ssl_insecure: '' } },
  snmp: { agents: { fence_apc_snmp: 'APC', fence_eaton_snmp: 'Eaton' }, options: { ipport: '', snmp_version: '' } },
  pdu: { agents: { fence_apc: 'APC', fence_raritan: 'Raritan', fence_wti: 'WTI' }, options: { ipport: '', ssh: '' } },
  other: { agents: {}, options: {} },
};

export const kindOf = (agent: string) => (Object.keys(KINDS) as Kind[]).find(kind => agent in KINDS[kind].agents) ?? 'other';

/** Blanks separate words, quotes hold blanks, a backslash escapes. */
const words = (options: string) => options.match(/(?:\\.|"(?:\\.|[^"\\])*"|[^\s"\\])+/g) ?? [];

const unquoted = (text: string) => text.replace(/\\(.)|"/g, '$1');
const quoted = (text: string) => (/[\s"\\]/.test(text) ? `"${text.replace(/["\\]/g, '\\$&')}"` : text);

/** The values of the options that have a field in this kind's form, and the others as they are written. */
export function splitOptions(options: string, kind: Kind): { fields: Record<string, string>; others: string } {
  const fields = Object.fromEntries(Object.keys(KINDS[kind].options).map(name => [name, '']));
  const others: string[] = [];
  for (const word of words(options)) {
    const [, name = '', value = ''] = /^([^=]+)=(.*)$/.exec(word) ?? [];
    if (Object.hasOwn(fields, name)) {
      fields[name] = unquoted(value);
    } else {
      others.push(word);
    }
  }
  return { fields, others: others.join(' ') };
}

export const joinOptions = (fields: Record<string, string>, others: string) =>
  [...Object.entries(fields).flatMap(([name, value]) => (value ? [`${name}=${quoted(value)}`] : [])), others.trim()]
    .filter(Boolean)
    .join(' ');

/** By node, its outlets as the form shows them: "3, 4". */
export function outletsOf(places: string[]): Record<string, string> {
  const outlets: Record<string, string> = {};
  for (const place of places) {
    const [node, ...outlet] = place.split('/');
    outlets[node] = [outlets[node], outlet.join('/')].filter(Boolean).join(', ');
  }
  return outlets;
}

export const placesOf = (nodes: string[], outlets: Record<string, string>) =>
  nodes.flatMap(node => outlets[node]?.match(/[^,\s]+/g)?.map(outlet => `${node}/${outlet}`) ?? [node]);
