// The consoles of VMs and containers, as a tab and as a window.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { withContainers } from '../mock/containers';
import { scenario } from './steps';
import { closeBrowser } from './visitor';

after(closeBrowser);

scenario('in its own window, the screen shows, keys reach the guest, and the serial console follows', '#/console/102', async ({ page, main, click }) => {
  await page.waitForFunction(() => document.querySelector('canvas')?.getContext('2d')?.getImageData(9, 9, 1, 1).data[3] === 255);
  const before = await page.locator('canvas').evaluate((canvas: HTMLCanvasElement) => canvas.getContext('2d')?.getImageData(9, 9, 1, 1).data.join());
  await page.locator('canvas').press('a');
  await page.waitForFunction(was => document.querySelector('canvas')?.getContext('2d')?.getImageData(9, 9, 1, 1).data.join() !== was, before);
  await main.getByRole('button', { name: 'Shut down' }).waitFor();
  await click('Serial console');
  await page.getByText('mock login:').waitFor();
  await page.keyboard.type('uname');
  await page.getByText('mock login: uname').waitFor();
  const slider = await page.locator('.xterm .scrollbar.vertical > .slider').evaluate(element => getComputedStyle(element).backgroundColor);
  assert.notEqual(slider, 'rgba(0, 0, 0, 0)', 'the scrollbar is transparent');
});

scenario('without a display, the terminal opens by itself, and letters are never shortcuts', '#/guests', async ({ page, main, go, sent, cluster }) => {
  cluster.config('102').vga = 'none';
  cluster.config('100').vga = 'none';
  for (const [id, path] of [['102', 'node3/qemu/102'], ['150', 'node1/lxc/150']]) {
    await go(`#/guest/${id}/console`);
    await main.getByText(/^mock login:\s*$/).waitFor();
    await main.getByRole('link', { name: 'Summary' }).focus();
    await page.keyboard.type('tms');
    await main.getByText('mock login: tms').waitFor();
    assert.deepEqual(sent(), [[`POST /nodes/${path}/termproxy`, {}]]);
  }
  await go('#/guest/100/console');
  await main.getByText(/neither a display nor a serial port/).waitFor();
  assert.deepEqual(sent(), []);
}, { cluster: withContainers() });

scenario('a console stays when the node that the guest left refuses late', '#/guests', async ({ page, go, cluster }) => {
  let refuse = () => {};
  const late = new Promise<void>(done => (refuse = done));
  await page.route('**/node3/qemu/102/vncproxy', async route => {
    await late;
    await route.fulfill({ status: 500, json: { data: null, message: 'it is not here' } });
  });
  const asked = page.waitForRequest(/node3.*vncproxy/);
  await go('#/console/102');
  await asked;
  cluster.guest('102').node = 'node1';
  await page.evaluate(() => document.dispatchEvent(new Event('visibilitychange')));
  await page.locator('canvas').waitFor();
  const refused = page.waitForResponse(/node3.*vncproxy/);
  refuse();
  await (await refused).finished();
  await page.evaluate(() => new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done))));
  assert.equal(await page.locator('canvas').count(), 1);
});
