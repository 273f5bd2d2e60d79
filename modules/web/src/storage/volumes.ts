// What a user is offered for a volume.

/**
 * A guest's backups need no Datastore.Allocate: the API lists them only to users who may restore and remove them.
 * @param may whether the user has a privilege anywhere
 */
export function volumeActions(content: string, may: (privilege: string) => boolean): { restore: boolean; remove: boolean } {
  const isBackup = content === 'backup';
  return {
    restore: isBackup && (may('VM.Allocate') || may('VM.Backup')),
    remove: may('Datastore.Allocate') || (isBackup && may('VM.Backup')),
  };
}
