// Reports in a real browser: one run with all its events, and many runs. Ends with 1 and says what is wrong.
//   node tests/sim/report/pages.mjs RUN.html SWEEP.html GRID.html SINGLE.html BROWSER FOLDER   screenshots go to FOLDER
import {mkdirSync} from "node:fs";
import {join, resolve} from "node:path";
import {pathToFileURL} from "node:url";
import {start} from "../../support/browser.mjs";

const [run, sweep, grid, single, browserPath, folder] = process.argv.slice(2);
mkdirSync(folder, {recursive: true});
const {open, expect, inspect, end} = await start(browserPath);
const address = (file) => pathToFileURL(resolve(file)).href;

try {
  // ---- one run: choose an event, see what led to it ----
  const page = await open(address(run), {viewport: {width: 1280, height: 900}});
  const count = (selector, on = page) => on.locator(selector).count();
  expect(await count("#overview [data-verdict=passed]") === 2, "each run has a verdict");
  expect(await page.locator("[data-fact=controllers] dd").textContent() === "3", "the cluster is summarised");
  expect(await count("[data-area=controller][data-status=affected]") === 2, "the impact is listed");
  expect(await count(".stat[data-metric=unavailable_controller_longest]") === 2 &&
      await count(".stat[data-metric=unavailable_writing_longest]") === 0 &&
      await count("[data-series=unwritable][data-state=not_simulated]") === 2, "unmeasured values are not zero");
  expect(await count("[data-series][data-state=drawn]") === 6, "the other series are drawn");
  expect(await count("img") === 0 && (await page.locator("#description").textContent()).includes("<img"),
      "markup in the scenario is shown as text");
  const offline = page.locator("[data-series=offline]").last();
  await page.locator("main canvas").first().press(".");
  expect(await count(".cursor:visible") === 2, "the timelines share the cursor");
  expect(await offline.locator(".readout").textContent() === await offline.getAttribute("data-peak"),
      "a chart shows its value at the cursor");

  const finder = page.locator(".finder").first();
  await finder.locator("input").fill("Vote e");
  await finder.locator("input").press("Enter");
  const chosen = page.locator(".chain [aria-current]").first();
  expect((await chosen.textContent()).includes("Vote e"), "an event is found by its words");
  expect(await page.locator(".chain .story").first().locator("li").count() > 1, "what led to it is listed");
  const before = await page.locator("#shown").textContent();
  await page.locator("main canvas").first().press("+");
  await page.waitForFunction((old) => document.querySelector("#shown").textContent !== old, before);
  await page.evaluate(() => {
    const {layer} = pictures[0], at = layer.events.at[layer.chosen];
    show([at - 1e7, at + 1e7]);
  });
  await page.screenshot({path: join(folder, "events.png")});
  const near = await page.evaluate(() => new Promise((done) => requestAnimationFrame(() => {
    const {layer, canvas} = pictures[0], [from, to] = layer.inSight ?? [0, 0], rows = layer.rows();
    const middle = Array.from({length: to - from}, (_, i) => from + i).find((i) => layer.ends(i, rows)[0][1] !== layer.ends(i, rows)[1][1]);
    const [[x0, y0], [x1, y1]] = layer.ends(middle, rows);
    done({x: (x0 + x1) / 2, y: (y0 + y1) / 2, place: canvas.getBoundingClientRect().top});
  })));
  await page.locator("main canvas").first().click({position: {x: near.x, y: near.y}});
  expect((await chosen.textContent()).includes(" to "), "a click on an arrow chooses a message");
  await page.locator("main canvas").first().press("n");
  expect(await page.locator(".story .now").count() === 1, "N goes to the next thing that happened");

  // ---- one metadata mode, with more tiles than fit beside the impact ----
  for (const width of [1100, 1440]) {
    const alone = await open(address(single), {viewport: {width, height: 900}});
    const [card, tile] = [await alone.locator(".overview").boundingBox(), await alone.locator(".stat").last().boundingBox()];
    expect(await count(".stat", alone) > 9 && tile.y + tile.height <= card.y + card.height, "the tiles lie within their card");
  }

  // ---- many runs ----
  const many = await open(address(sweep), {viewport: {width: 1280, height: 900}});
  expect(await count("#spread > :first-child .conclusion[data-tone=warn]", many) === 1, "the conclusion comes first");
  expect((await many.locator("#quantiles").innerText()).includes("Commit stage: linger"), "commit stages are shown");
  const worse = many.locator("#comparison [data-metric=unavailable_controller][data-finding=worse]");
  const label = await many.evaluate(() => data("many").metrics.find(({name}) => name === "unavailable_controller").label);
  expect((await worse.locator("th").textContent()).toLowerCase() === label, "metrics have the labels of the text report");
  const [axis, interval] = [await worse.locator(".interval").boundingBox(), await worse.locator("i").boundingBox()];
  expect(interval.x > axis.x + axis.width / 2, "the interval of a longer outage lies to the right of zero");
  expect(await count(`#comparison [data-metric=${await many.locator(".spread select").inputValue()}]`, many) === 1,
      "the distribution opens on a metric that differs");
  const rows = many.locator(".spread tbody tr");
  expect(await rows.count() === 2, "a row for each coordination");
  await rows.nth(1).locator("button").last().click();
  expect((await many.locator("#runs .run h2").textContent()).startsWith("ZooKeeper, seed"), "the slowest run opens");
  expect((await many.locator("#runs .elections").textContent()).includes("creates /controller"), "its election is listed");
  await many.locator(".spread canvas").focus();
  await many.keyboard.press("Home");
  expect(/seed \d+: /.test(await many.locator(".spread .said").textContent()), "the keyboard goes from run to run");

  // ---- a two-parameter grid ----
  const heat = await open(address(grid), {viewport: {width: 1280, height: 900}});
  expect(await count(".heat-map", heat) === 2, "a heat map for each metadata mode");
  const map = heat.locator(".heat-map[data-coordination=kraft]"), cells = map.locator("tbody td");
  const texts = async (locator) => (await locator.allTextContents()).join();
  expect(await texts(map.locator("thead tr:last-child th + th")) === "500ms,1500ms,3s,20s" &&
      await texts(map.locator("tbody th")) === "1000,2000", "the values are in numerical order");
  const shade = (index) => cells.nth(index).evaluate((cell) => Number(cell.style.getPropertyValue("--heat")));
  expect(await shade(6) > 1.5 * await shade(2), "a longer fetch timeout gives a darker cell");
  expect((await texts(heat.locator(".heat-map[data-coordination=zookeeper] tbody td").last())).startsWith("> "),
      "an outage that outlasts the run is a lower bound");
  const listed = heat.locator(".spread tr", {hasText: "KRaft, controller.quorum.fetch.timeout.ms 2000, for 3s"});
  expect(await texts(listed.locator("td").nth(1)) === await texts(cells.nth(6)), "a cell has the median of its runs");
  await cells.nth(6).locator("button").click();
  expect((await heat.locator("#spread [role=status]").textContent()).includes("/faults/0/pause/for=3s"),
      "a click selects a run of that cell");
  await heat.locator(".spread select").selectOption("controller_failover");
  expect(await texts(cells.first()) === "no sample", "another metric redraws the map, and no failover is not zero");

  for (const [width, height, colorScheme] of [[400, 800, "light"], [1440, 900, "dark"]]) {
    for (const [name, file] of [["run", run], ["sweep", sweep], ["grid", grid]]) {
      const seen = await open(address(file), {viewport: {width, height}, colorScheme});
      await inspect(seen, `${name}, ${colorScheme}`);
      await seen.screenshot({path: join(folder, `${name}-${width}.png`), fullPage: true});
    }
  }
} catch (error) {
  expect(false, error.stack);
} finally {
  await end();
}
