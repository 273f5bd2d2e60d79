// How smoothly the tree and the list of guests scroll and change with a thousand guests, beside a hundred on the same machine: npm run frames
import { Cluster } from '../mock/cluster';
import { closeBrowser, visit } from './visitor';

const SECONDS = 8;

interface Measured {
  frames: number;
  longestMs: number;
  /** Processor time of the page's thread for each frame, which other programs do not lengthen. */
  workMs: number;
}

/** The page of each, and the element that scrolls. */
const LISTS = { tree: ['#/', '.tree .rows'], list: ['#/guests', 'main'] };

/** Scrolls up and down while all guests change twice a second. */
async function measure(count: number, [hash, selector]: string[]): Promise<Measured> {
  const cluster = new Cluster(count);
  const { page, end } = await visit(hash, { cluster });
  await page.locator(selector).getByText('web-01').waitFor();
  const changes = setInterval(() => {
    for (const guest of cluster.guests) {
      guest.cpu = Math.random();
      guest.status = Math.random() < 0.02 ? 'stopped' : 'running';
    }
  }, 500);
  const profiler = await page.context().newCDPSession(page);
  await profiler.send('Performance.enable', { timeDomain: 'threadTicks' });
  const worked = async () => (await profiler.send('Performance.getMetrics')).metrics.find(metric => metric.name === 'TaskDuration')?.value ?? 0;
  const before = await worked();
  const gaps = await page.evaluate(
    ({ ms, scrolled }) =>
      new Promise<number[]>(done => {
        const box = document.querySelector(scrolled) as HTMLElement;
        const times: number[] = [];
        const began = performance.now();
        // Asks again at once, instead of every three seconds.
        const looks = setInterval(() => document.dispatchEvent(new Event('visibilitychange')), 500);
        let way = 40;
        const step = (now: number) => {
          times.push(now);
          box.scrollTop += way;
          way = times.length % 50 ? way : -way;
          if (now - began < ms) {
            requestAnimationFrame(step);
          } else {
            clearInterval(looks);
            done(times.slice(1).map((time, index) => time - times[index]));
          }
        };
        requestAnimationFrame(step);
      }),
    { ms: SECONDS * 1000, scrolled: selector },
  );
  const workMs = (((await worked()) - before) * 1000) / gaps.length;
  clearInterval(changes);
  await end();
  return { frames: gaps.length, longestMs: Math.max(...gaps), workMs };
}

for (const [name, list] of Object.entries(LISTS).filter(([each]) => (process.argv[2] ?? each) === each)) {
  for (const count of [100, 1000, 100, 1000]) {
    const { frames, longestMs, workMs } = await measure(count, list);
    console.log(`${name}, ${count} guests: ${(frames / SECONDS).toFixed(0)} frames a second, the longest after ${longestMs.toFixed(0)} ms, ${workMs.toFixed(1)} ms of processor time for each`);
  }
}
await closeBrowser();
