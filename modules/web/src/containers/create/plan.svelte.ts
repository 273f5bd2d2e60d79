// The container that the Create CT dialog is about to create: what the user chose, and defaults for the rest.
import { may, mayOn } from '../../api/session.svelte';
import { allocatable, DEFAULT_BRIDGE, networkChoice } from '../../guests/allowed';
import { Inventory, type Image } from '../../guests/create/inventory.svelte';
import type { NodeRow } from '../../guests/guests';
import { usable } from '../../guests/storages';

/** The values whose defaults depend on the nodes. */
interface Chosen {
  template: string;
  node: string;
  storage: string;
  bridge: string;
  vlan: string;
  ha: boolean;
}

export class Plan {
  /** The online nodes, the most suitable first. */
  readonly nodes: NodeRow[];
  inventory: Inventory;
  chosen = $state<Partial<Chosen>>({});
  form = $state({
    hostname: '',
    password: '',
    repeated: '',
    keys: '',
    unprivileged: true,
    nesting: true,
    disk: '8 GiB',
    cores: '1',
    memory: '512 MiB',
    swap: '512 MiB',
    ip: 'dhcp',
    gw: '',
    ip6: '',
    gw6: '',
    onboot: false,
    start: may('VM.PowerMgmt'),
  });
  readonly mayUseHa = mayOn('/', 'Sys.Console');

  constructor(nodes: NodeRow[]) {
    this.nodes = nodes;
    this.inventory = $state.raw(this.look());
  }

  /** Asks the nodes for their storages, bridges and templates. */
  look() {
    return new Inventory(this.nodes.map(each => each.node), ['vztmpl']);
  }

  get template(): Image | undefined {
    const { images } = this.inventory;
    return images.find(image => image.volid === this.chosen.template) ?? images.at(0);
  }

  /** The nodes that have the template, or a copy of it. */
  get candidates() {
    const { template, inventory } = this;
    const has = (node: string) => !template || (template.node ? inventory.images.some(image => image.volid === template.volid && image.node === node) : inventory.has(node, template.storage));
    return this.nodes.filter(({ node }) => has(node));
  }

  get node(): NodeRow | undefined {
    return this.candidates.find(each => each.node === this.chosen.node) ?? this.candidates[0];
  }

  get offer() {
    return this.inventory.offers[this.node?.node ?? ''];
  }

  get storages() {
    return allocatable(this.inventory.permissions, usable(this.offer?.storages, 'rootdir'));
  }

  get storage() {
    return this.storages.find(each => each.storage === this.chosen.storage) ?? this.storages.find(each => each.shared) ?? this.storages.at(0);
  }

  private get proposal() {
    return networkChoice(this.inventory.permissions, this.offer?.bridges ?? [], { bridge: this.chosen.bridge || DEFAULT_BRIDGE, vlan: '' });
  }

  get bridges() {
    return this.proposal.bridges;
  }

  get bridge() {
    return this.chosen.bridge ?? this.proposal.network.bridge;
  }

  get vlan() {
    return this.chosen.vlan ?? this.proposal.network.vlan;
  }

  get ha() {
    return this.mayUseHa && (this.chosen.ha ?? (this.nodes.length > 1 && Boolean(this.storage?.shared)));
  }
}
