// The ISO images or importable disk images of one node, for a field.
import { call } from '../../api/session.svelte';
import { usable, type Storage, type Volume } from '../storages';

/** An OVA archive or OVF descriptor is no disk image. */
export const isUsableImage = (volume: Volume) => volume.content !== 'import' || /\.(?:qcow2|vmdk|raw|img)$/.test(volume.volid);

export class NodeImages {
  volids = $state.raw<string[]>([]);
  /** Why the list may be incomplete. */
  error = $state('');
  loaded = $state(false);

  constructor(node: string, content: 'iso' | 'import') {
    const failed = (error: Error) => void (this.error = error.message);
    const read = async ({ storage }: Storage) => {
      const volumes = await call<Volume[]>('GET', `/nodes/${node}/storage/${storage}/content`, { content });
      this.volids = [...this.volids, ...volumes.filter(isUsableImage).map(volume => volume.volid)].sort();
    };
    call<Storage[]>('GET', `/nodes/${node}/storage`)
      .then(storages => Promise.all(usable(storages, content).map(storage => read(storage).catch(failed))), failed)
      .then(() => (this.loaded = true));
  }
}
