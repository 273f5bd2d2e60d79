// The CPU types that a node offers.
import type { CpuModelRow } from '../../api/answers';
import { live } from '../../api/live.svelte';

/** Runs on every server of the last decade, and satisfies Windows 11 and RHEL 9. */
export const PORTABLE_CPU = 'x86-64-v2-AES';

/** These pass on the features of the node's own processor. */
export const isHostCpu = (type: string) => type === 'host' || type === 'max';

const isGeneric = (name: string) => name.startsWith('x86-64') || name.startsWith('custom-') || isHostCpu(name);

/** Call while a component is set up. @param node empty = no request */
export function cpuTypes(node: () => string) {
  const answer = live<CpuModelRow[]>(() => (node() ? `/nodes/${node()}/capabilities/qemu/cpu` : ''), 600);
  return {
    /** The generic types come first. */
    get options() {
      return [...(answer.data ?? [])]
        .sort((a, b) => Number(isGeneric(b.name)) - Number(isGeneric(a.name)) || a.name.localeCompare(b.name))
        .map(({ name }) => ({ value: name, label: name }));
    },
    get error() {
      return answer.error?.message;
    },
  };
}
