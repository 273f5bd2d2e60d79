// The pictures in docs/: npm run pictures
import { Cluster } from '../mock/cluster';
import { closeBrowser, visit } from './visitor';

const PICTURES: [name: string, hash: string, height?: number][] = [
  ['console', '#/'],
  ['console-guest', '#/guest/102'],
  ['console-what-if', '#/what-if?lose=node2', 640],
  ['console-incident', '#/incident/node1', 780],
];

for (const [name, hash, height = 900] of PICTURES) {
  const cluster = new Cluster();
  cluster.guests[7].status = 'stopped';
  cluster.guests[9].name = 'monitoring';
  cluster.storages[1].used /= 2;
  Object.assign(cluster.storages[2], { active: 1, total: 8e12, used: 3e12, avail: 5e12 });
  const { page, end } = await visit(hash, { cluster, viewport: { width: 1440, height } });
  await page.locator('main h1').first().waitFor();
  await page.waitForFunction(() => !document.querySelector('main .skeleton'));
  const hour = page.getByRole('button', { name: 'Hour' });
  if (await hour.count()) {
    await hour.click();
    await page.locator('.chart .line').last().waitFor();
    await page.waitForLoadState('networkidle');
  }
  await page.screenshot({ path: `../../docs/images/${name}.png` });
  await end();
}
await closeBrowser();
