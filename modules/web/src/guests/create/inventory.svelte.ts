// What the nodes offer a new guest. Each node is asked by itself, so that a slow one holds up no other.
import { UNRESTRICTED } from '../../api/permissions';
import { call, ownPermissions } from '../../api/session.svelte';
import { bridgesOn } from '../bridges';
import { isUsableImage } from '../hardware/images.svelte';
import { usable, type Storage, type Volume } from '../storages';

export interface Offer {
  storages: Storage[];
  /** Empty when they are unknown. */
  bridges: string[];
}

/** An ISO image, a cloud image or a container template. */
export interface Image {
  /** Unique in the cluster. */
  id: string;
  volid: string;
  content: string;
  storage: string;
  /** The only node that has it; empty on shared storage. */
  node: string;
}

export class Inventory {
  permissions = $state.raw(UNRESTRICTED);
  offers = $state.raw<Record<string, Offer | undefined>>({});
  images = $state.raw<Image[]>([]);
  /** The nodes and storages that could not be read, each with the reason. */
  failures = $state.raw<string[]>([]);
  complete = $state(false);
  /** These end when a node, or every node, has answered or failed. */
  readonly loaded: Record<string, Promise<unknown>>;
  readonly all: Promise<unknown>;
  private readonly sharedAsked: string[] = [];

  /** @param contents the content types of the images */
  constructor(nodes: string[], contents = ['iso', 'import']) {
    const permitted = ownPermissions().then(own => (this.permissions = own));
    this.loaded = Object.fromEntries(
      nodes.map(node => [node, Promise.all([permitted, this.read(node, contents).catch(this.failed(node))])]),
    );
    this.all = Promise.all(Object.values(this.loaded)).then(() => (this.complete = true));
  }

  /** Whether the storage is active on the node. */
  has(node: string, storage: string) {
    return this.offers[node]?.storages.some(each => each.storage === storage && each.enabled && each.active) ?? false;
  }

  /** Reads a node's storages again, after a change of their content types, which are the same on all nodes. */
  async updateContent(node: string) {
    const fresh = await call<Storage[]>('GET', `/nodes/${node}/storage`);
    const updated = (old: Storage) => ({ ...old, content: (fresh.find(each => each.storage === old.storage) ?? old).content });
    this.offers = Object.fromEntries(
      Object.entries(this.offers).map(([name, offer]) => [name, offer && { ...offer, storages: offer.storages.map(updated) }]),
    );
  }

  private failed(what: string) {
    return (error: Error) => (this.failures = [...this.failures, `${what}: ${error.message}`]);
  }

  private async read(node: string, contents: string[]) {
    const [storages, bridges] = await Promise.all([call<Storage[]>('GET', `/nodes/${node}/storage`), bridgesOn(node)]);
    this.offers = { ...this.offers, [node]: { storages, bridges } };
    await Promise.all(
      contents.flatMap(content =>
        usable(storages, content).map(storage => this.list(node, storage, content).catch(this.failed(`${storage.storage} (${node})`))),
      ),
    );
  }

  private async list(node: string, { storage, shared }: Storage, content: string) {
    if (shared) {
      if (this.sharedAsked.includes(`${storage}/${content}`)) {
        return;
      }
      this.sharedAsked.push(`${storage}/${content}`);
    }
    const volumes = await call<Volume[]>('GET', `/nodes/${node}/storage/${storage}/content`, { content });
    const found = volumes
      .filter(isUsableImage)
      .map(({ volid }) => ({ id: shared ? volid : `${node}/${volid}`, volid, content, storage, node: shared ? '' : node }));
    this.images = [...this.images, ...found].sort(
      (a, b) => Number(a.node !== '') - Number(b.node !== '') || a.volid.localeCompare(b.volid) || a.node.localeCompare(b.node),
    );
  }
}
