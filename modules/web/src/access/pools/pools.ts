// Pools of guests and storages.
import type { ResourcePool } from '../../api/answers';
import { call, mayOn } from '../../api/session.svelte';
import type { Guest, StorageRow } from '../../guests/guests';
import { saved } from '../access';

export type Member = Guest | StorageRow;

export const membersOf = (pool?: ResourcePool) => (pool?.members ?? []).filter(row => row.type !== 'node' && row.type !== 'pool');

export const poolAddress = (poolid: string) => `#/access/pools/${encodeURIComponent(poolid)}`;

export const mayAllocate = (poolid: string) => mayOn(`/pool/${poolid}`, 'Pool.Allocate');

export const idOf = (member: Member) => (member.type === 'storage' ? member.storage : String(member.vmid));

export const pathOfMember = (member: Member) => `/${member.type === 'storage' ? 'storage' : 'vms'}/${idOf(member)}`;

export const nameOf = (member: Member) =>
  member.type === 'storage' ? member.storage : [member.name, `(${member.vmid})`].filter(Boolean).join(' ');

/** Each storage once. */
export const distinct = <T extends Member>(members: T[]): T[] => [
  ...new Map(members.map(member => [pathOfMember(member), member])).values(),
];

export const changePool = (poolid: string, values: Record<string, string>) => saved(call('PUT', '/pools', { poolid, ...values }));
