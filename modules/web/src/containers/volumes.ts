import { ApiError } from '../api/request';
import type { Storage } from '../guests/storages';
import { bytesIn } from '../ui/SizeField.svelte';
import { GIB, MIB } from '../ui/sizes';
import { t } from '../ui/words';

/** "STORAGE:GIB", which allocates a volume. @throws ApiError that the dialog shows below the size's field */
export function newVolume({ storage }: Storage, field: string, size: string): string {
  const mib = Math.ceil(bytesIn(field, size, GIB) / MIB);
  // The API would take 0 for a directory without any limit.
  if (mib === 0) {
    throw new ApiError(0, t('Enter a size above zero.'), { [field]: t('Enter a size above zero.') });
  }
  return `${storage}:${mib / 1024}`;
}
