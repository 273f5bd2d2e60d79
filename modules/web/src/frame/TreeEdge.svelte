<script lang="ts" module>
  import { preference } from '../ui/preference.svelte';

  const MIN_PX = 200;
  const MAX_PX = 420;
  const STEP_PX = 16;

  const width = preference<number>('tree-width', 272);

  export const treeWidth = () => Math.max(MIN_PX, Math.min(MAX_PX, Math.round(width.value)));
</script>

<script lang="ts">
  // The tree's edge, which sets its width when it is dragged or moved with the arrow keys.
  import { t } from '../ui/words';

  function drag(event: PointerEvent & { currentTarget: HTMLElement }) {
    if (event.type === 'pointerdown') {
      event.preventDefault();
      event.currentTarget.setPointerCapture(event.pointerId);
    } else if (event.currentTarget.hasPointerCapture(event.pointerId)) {
      width.value = event.clientX;
    }
  }

  function step(event: KeyboardEvent) {
    width.value = treeWidth() + ({ ArrowLeft: -STEP_PX, ArrowRight: STEP_PX }[event.key] ?? 0);
  }
</script>

<div
  class="not-phone"
  role="separator"
  tabindex="0"
  aria-orientation="vertical"
  aria-label={t('Width of the tree')}
  aria-valuemin={MIN_PX}
  aria-valuemax={MAX_PX}
  aria-valuenow={treeWidth()}
  onpointerdown={drag}
  onpointermove={drag}
  onkeydown={step}
></div>

<style>
  div {
    position: absolute;
    inset-block: 0;
    inset-inline-end: -5px;
    z-index: 2;
    inline-size: 6px;
    cursor: col-resize;
    touch-action: none;
  }
  div:hover {
    background: var(--line-control);
  }
</style>
