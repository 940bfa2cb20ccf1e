// How long builds of the playground take to show their first run, in alternating loads without a cache.
//   node bench/playground_ready.mjs BROWSER SITE...   such as build/web, and that of another commit
import {start} from "../tests/support/browser.mjs";
import {serve} from "../tests/sim/web/driver.mjs";

const ROUNDS = 15;
const [path, ...sites] = process.argv.slice(2);
const browser = await start(path, 1200), addresses = await Promise.all(sites.map(serve)), times = sites.map(() => []);
for (let round = 0; round < ROUNDS; ++round) {
  for (const [i, address] of addresses.entries()) {
    const page = await browser.open(address);
    const mark = await page.waitForFunction(() => performance.getEntriesByName("first-run")[0]?.startTime);
    times[i].push(await mark.jsonValue());
    await page.context().close();
  }
}
const median = (values) => values.toSorted((a, b) => a - b)[values.length >> 1];
sites.forEach((site, i) => console.log(`${site}: median ${median(times[i]).toFixed(0)} ms, ` +
    `median ratio to the first ${median(times[i].map((ms, round) => ms / times[0][round])).toFixed(2)}`));
await browser.end();
