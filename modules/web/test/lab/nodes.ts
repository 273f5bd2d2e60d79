// The nodes of a running lab, as an administrator at their keyboards and power switches.
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';

export type NodeName = 'node1' | 'node2' | 'node3';

const FIRST_PORT = 8006;

export const rootPassword = () => readFileSync(`${process.env.QUORATE_LAB_STATE ?? '../../.lab'}/password`, 'utf8').trim();

export const consoleOf = (node: NodeName) => `https://127.0.0.1:${FIRST_PORT - 1 + Number(node.at(-1))}/`;

/** @returns what the command printed */
export const lab = async (...command: string[]) => (await promisify(execFile)('../../lab', command)).stdout;

/** Runs shell commands on a node, up to the first that fails. */
export const on = (node: NodeName, ...commands: string[]) => lab('exec', node, '--', 'sh', '-ec', commands.join('\n'));

export const get = async <T>(path: string) => JSON.parse(await on('node1', `pvesh get ${path} --output-format json`)) as T;

/** In seconds since 1970. The nodes have this machine's clock. */
export const now = () => Date.now() / 1000;

/** @returns the times between which the power failed */
export async function cutPower(...nodes: NodeName[]) {
  const from = now();
  await Promise.all(nodes.map(node => lab('power', node, 'off')));
  return { from, to: now() };
}

export interface LabGuest {
  vmid: number;
  name: string;
  node: NodeName;
  ha: boolean;
  /** Further options of qm create. */
  options?: string;
}

/** Starts a VM without an operating system, which costs next to nothing. */
export const createGuest = ({ vmid, name, node, ha, options = '' }: LabGuest) =>
  on(node, `qm create ${vmid} --name ${name} --memory 64 --cpu qemu64 --virtio0 shared:1 --tags no-backup ${options}`, `qm start ${vmid}`, ha ? `ha-manager add vm:${vmid} --state started` : '');

/** Removes the guest wherever it is, if it exists. */
export async function removeGuest({ vmid }: LabGuest) {
  const rows = await get<{ vmid: number; node: NodeName; hastate?: string }[]>('/cluster/resources --type vm');
  const guest = rows.find(row => row.vmid === vmid);
  if (guest) {
    await on(guest.node, guest.hastate ? `ha-manager remove vm:${vmid}` : '', `qm status ${vmid} | grep -q stopped || qm stop ${vmid}`, `qm destroy ${vmid} --purge`);
  }
}

/** When the guest's QEMU started on that node, in seconds since 1970. */
export const startOf = async ({ vmid }: LabGuest, node: NodeName) => Number(await on(node, `stat -c %.3Y /run/qemu-server/${vmid}.pid`));
