<script lang="ts">
  // The context menu of a guest or node. The code of a guest's menu is fetched when it is first opened.
  import type { Answer } from '../api/live.svelte';
  import type { Resource } from '../guests/guests';
  import { nodeActions } from '../nodes/actions';
  import type { Choice } from '../ui/choice';
  import Popup from '../ui/Popup.svelte';
  import { t } from '../ui/words';
  import { cluster } from './clusterState.svelte';
  import type { Row } from './tree';

  const { resources }: { resources: Answer<Resource[]> } = $props();

  const id = $props.id();
  let choices = $state.raw<Choice[]>([]);
  let open = $state(false);
  let point = new DOMRect();

  async function choicesOf({ guest, node }: Row): Promise<Choice[]> {
    try {
      if (guest) {
        return (await import('../guests/actions')).every(guest);
      }
      return node ? nodeActions(node, resources, cluster().maintenance.includes(node.node)) : [];
    } catch {
      return [{ label: t('The node is not responding.'), disabled: true }];
    }
  }

  /** Opens the menu at the pointer or the focus. */
  export async function show(event: MouseEvent, row: Row) {
    if (!row.guest && !row.node) {
      return;
    }
    event.preventDefault();
    const box = (event.currentTarget as HTMLElement).getBoundingClientRect();
    point = event.clientX ? new DOMRect(event.clientX, event.clientY) : new DOMRect(box.left + box.height, box.bottom);
    // Browsers close open popovers when the button is released.
    const released = event.buttons ? new Promise(done => addEventListener('pointerup', () => setTimeout(done), { once: true })) : undefined;
    const [offered] = await Promise.all([choicesOf(row), released]);
    choices = offered.length ? offered : [{ label: t('No actions available'), disabled: true }];
    document.getElementById(id)?.showPopover();
  }
</script>

<Popup {id} {choices} bind:open place={() => point} />
