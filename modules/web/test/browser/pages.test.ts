// Every page: for all people, on all screens.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';
import type { AxeResults } from 'axe-core';
import type { Page } from 'playwright-core';
import { withContainers } from '../mock/containers';
import { closeBrowser, visit } from './visitor';

after(closeBrowser);

const PAGES = ['#/', '#/health', '#/what-if?lose=node2', '#/incidents', '#/incident/node1', '#/guests', '#/guest/102', '#/guest/100/hardware', '#/guest/102/cloud-init', '#/guest/102/options', '#/guest/102/snapshots', '#/guest/102/tasks', '#/guest/102/history', '#/guest/111/console', '#/console/111', '#/node/node2', '#/ha', '#/ha/rules', '#/ha/order', '#/ha/probes', '#/ha/fencing', '#/ha/sites', '#/storage', '#/storage/vmstore', '#/storage/vmstore/iso', '#/storage/vmstore/disks', '#/storage/local/backups', '#/guest/100/backup', '#/guest/103/replication', '#/ceph', '#/backup', '#/replication', '#/guest/150/resources', '#/guest/150/network', '#/guest/150/dns', '#/guest/150/options', '#/access', '#/access/groups', '#/access/tokens', '#/access/two-factor', '#/access/permissions', '#/access/roles', '#/access/realms', '#/access/pools', '#/tasks', '#/tasks/log'];

PAGES.push(...['guests', 'network', 'system', 'certificates', 'disks', 'services', 'updates', 'log', 'tasks'].map(tab => `#/node/node2/${tab}`));
PAGES.push('#/update', '#/notifications', '#/ceph/monitors', '#/ceph/cephfs', '#/ceph/flags', '#/options', '#/options/mappings', '#/options/metrics', '#/options/links');

/** As a page is: from its heading on, with all that is asked for. */
async function settled(page: Page, hash: string) {
  await page.evaluate(wanted => (location.hash = wanted), hash);
  await page.locator('main h1').first().waitFor();
  await page.waitForFunction(() => !document.querySelector('main .skeleton'));
}

const AXE = readFileSync('node_modules/axe-core/axe.min.js', 'utf8');

/** @param rules all without any */
async function violations(page: Page, rules: string[]) {
  const options = { resultTypes: ['violations'], ...(rules.length ? { runOnly: rules } : {}) };
  const found = await page.evaluate(wanted => (window as unknown as { axe: { run: (options: object) => Promise<AxeResults> } }).axe.run(wanted), options);
  return found.violations.flatMap(({ id, nodes }) => nodes.map(node => `${id}: ${node.target} ${node.html.slice(0, 120)}`));
}

for (const colorScheme of ['light', 'dark'] as const) {
  test(`all can use every page, ${colorScheme}`, async () => {
    const { page, troubles, end } = await visit('#/', { colorScheme, cluster: withContainers() });
    // In the dark only the colours are others.
    const rules = colorScheme === 'dark' ? ['color-contrast'] : [];
    try {
      await page.evaluate(AXE);
      for (const hash of PAGES) {
        await settled(page, hash);
        assert.deepEqual(await violations(page, rules), [], hash);
      }
      await page.getByRole('button', { name: 'Create VM' }).click();
      await page.getByRole('dialog').waitFor();
      assert.deepEqual(await violations(page, rules), [], 'Create VM');
      assert.deepEqual(troubles, []);
    } finally {
      await end();
    }
  });
}

test('on a phone nothing scrolls sideways', async () => {
  const { page, end } = await visit('#/', { viewport: { width: 390, height: 780 }, hasTouch: true, isMobile: true, cluster: withContainers() });
  try {
    for (const hash of PAGES) {
      await settled(page, hash);
      const wide = await page.evaluate(() => [...document.querySelectorAll<HTMLElement>('main, main :not(svg, svg *, .tabs)')].filter(each => each.scrollWidth > each.clientWidth + 1 && getComputedStyle(each).overflowX !== 'hidden' && each.clientWidth > 0 && getComputedStyle(each).display !== 'inline').map(each => `${each.tagName} ${each.className} ${each.textContent?.slice(0, 60)}`));
      assert.deepEqual(wide, [], hash);
    }
  } finally {
    await end();
  }
});
