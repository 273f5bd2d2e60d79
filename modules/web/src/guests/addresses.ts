// The IP addresses that a running guest reports.
import type { ContainerLink, AgentResult } from '../api/answers';
import { pathOf, type Guest } from './guests';
import { hasAgent, type Config } from './hardware';
import { mayUse } from './operations';

/** What a guest agent's interfaces share with a container's. */
type Link = Partial<Pick<ContainerLink, 'ip-addresses'>>;

/** A guest agent wraps its answer. */
export type Links = Link[] | (AgentResult & { result: Link[] });

/** Addresses that every guest has. */
const LOCAL = /^(?:127\.|::1$|fe80:)/i;

export const agentAnswers = (guest: Guest, config: Config) =>
  guest.type === 'qemu' &&
  guest.status === 'running' &&
  !guest.qmpstatus &&
  hasAgent(config) &&
  (mayUse(guest, 'VM.GuestAgent.Audit') || mayUse(guest, 'VM.GuestAgent.Unrestricted'));

/** Where to ask; empty if the guest cannot tell. */
export function linksPath(guest: Guest, config: Config): string {
  if (guest.type === 'lxc') {
    return guest.status === 'running' ? `${pathOf(guest)}/interfaces` : '';
  }
  return agentAnswers(guest, config) ? `${pathOf(guest)}/agent/network-get-interfaces` : '';
}

export const addressesIn = (links: Links) =>
  (Array.isArray(links) ? links : links.result)
    .flatMap(link => link['ip-addresses'] ?? [])
    .map(each => each['ip-address'])
    .filter(address => !LOCAL.test(address));
