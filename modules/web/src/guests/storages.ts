// A node's storages and their content.
import type { StorageStatusRow, StorageVolume } from '../api/answers';
import { call, ownPermissions } from '../api/session.svelte';
import type { Option } from '../ui/Field.svelte';
import { size } from '../ui/units';
import { t } from '../ui/words';
import { allocatable } from './allowed';

/** A row of a node's list, which always has the name. */
export type Storage = StorageStatusRow & { storage: string };

export type Volume = StorageVolume;

export const usable = (storages: Storage[] | undefined, content: string) =>
  (storages ?? []).filter(each => each.enabled && each.active && each.content.split(',').includes(content));

/** The storages of a node on which the user may put this content. */
export async function targetsOn(node: string, content: string): Promise<Storage[]> {
  const [permissions, storages] = await Promise.all([ownPermissions(), call<Storage[]>('GET', `/nodes/${node}/storage`)]);
  return allocatable(permissions, usable(storages, content));
}

/** Choices, each with its free space. */
export const withRoom = (storages: Storage[]): Option[] =>
  storages.map(each => ({ value: each.storage, label: t('{storage}, {size} free', { storage: each.storage, size: size(each.avail) }) }));
