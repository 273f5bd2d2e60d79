// Volumes, and the node through which they are reached.
import type { Volume } from '../guests/storages';

/** A storage as one node sees it. */
export interface Location {
  storage: string;
  node: string;
  shared: boolean;
}

export type Stored = Volume & Location & { readOnly?: boolean };

export const storagePath = ({ node, storage }: Pick<Location, 'node' | 'storage'>) =>
  `/nodes/${node}/storage/${encodeURIComponent(storage)}`;

/** The storage type for deduplicated backups. */
export const DATASTORE = 'datastore';

/** "vm/100/2026-12-19T18:00:00Z", if it is a backup in a datastore. */
const backupName = ({ volid }: Volume) => /^[^:]*:backup\/((?:vm|ct|host)\/.+)/.exec(volid)?.[1];

export const inDatastore = (volume: Volume) => backupName(volume) !== undefined;

/** Without the storage and the directory. */
export const fileName = (volume: Volume) => backupName(volume) ?? volume.volid.replace(/^[^:]*:(?:.*\/)?/, '');

/** The file name extensions of the content types that can be uploaded and downloaded. */
export const EXTENSIONS: Record<string, string[]> = {
  iso: ['.iso', '.img'],
  vztmpl: ['.tar.zst', '.tar.xz', '.tar.gz', '.tar.bz2', '.tar', '.tgz'],
  import: ['.ova', '.qcow2', '.vmdk', '.raw', '.ovf'],
};

/**
 * A guest's backups need no Datastore.Allocate: the API lists them only to users who may restore and remove them.
 * @param may whether the user has a privilege on the storage, or for those of guests on the volume's guest
 */
export function volumeActions(content: string, may: (privilege: string) => boolean): { restore: boolean; remove: boolean } {
  const isBackup = content === 'backup';
  return {
    restore: isBackup && (may('VM.Allocate') || may('VM.Backup')),
    remove: may('Datastore.Allocate') || (isBackup && may('VM.Backup')),
  };
}
