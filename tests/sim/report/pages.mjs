// The HTML reports of the commands in a real browser. Exits with 1 and lists what is wrong.
//   node tests/sim/report/pages.mjs PAGES BROWSER PICTURES   PAGES has run.html, compare.html, grid.html and others
import {mkdirSync, readdirSync} from "node:fs";
import {join, resolve} from "node:path";
import {pathToFileURL} from "node:url";
import {start} from "../../support/browser.mjs";

const [pages, browserPath, pictures] = process.argv.slice(2);
mkdirSync(pictures, {recursive: true});
const {open, expect, inspect, end} = await start(browserPath, 540);
const DESKTOP = {viewport: {width: 1280, height: 900}};
const report = (name, options = DESKTOP) => open(pathToFileURL(resolve(pages, `${name}.html`)).href, options);

async function checkRun() {
  const page = await report("run"), count = (selector) => page.locator(selector).count();
  const timeline = page.locator(".run canvas").first();
  expect(await count(".run") === 2, "each metadata mode has a timeline");
  expect(await count("[data-series=unwritable][data-state=not_simulated]") === 2, "unmeasured values are not zero");
  expect(await count("[data-series][data-state=drawn]") === 6, "the other series are drawn");
  expect(await count("img") === 0 && (await page.locator("main").textContent()).includes("<img"),
      "markup in the scenario is shown as text");
  await timeline.press(".");
  expect(await count(".cursor:visible") === 1, "the keyboard moves the cursor");
  expect(await page.locator("[data-series=offline] .readout").first().textContent() !== "",
      "a chart shows its value at the cursor");

  const search = page.locator(".finder input").first(), chosen = page.locator(".chain [aria-current]").first();
  await search.fill("Vote e");
  await search.press("Enter");
  expect((await chosen.textContent()).includes("Vote e"), "an event is found by its words");
  expect(await page.locator(".chain ol").first().locator("li").count() > 1, "its causes are listed");
  const range = page.locator(".tools span").first(), before = await range.textContent();
  await timeline.press("+");
  expect(await range.textContent() !== before, "the keyboard zooms");
  const arrow = await page.evaluate(async () => {
    const [{layer, view}] = repaint, at = layer.events.at[layer.chosen];
    view.show([at - 1e7, at + 1e7]);
    await new Promise(requestAnimationFrame);
    const [from, to] = layer.inSight, rows = layer.rows();
    const [[x0, y0], [x1, y1]] = Array.from({length: to - from}, (_, i) => layer.ends(from + i, rows))
        .find(([[x, y], [, other]]) => x > 0 && y !== other);
    return {x: (x0 + x1) / 2, y: (y0 + y1) / 2};
  });
  await timeline.click({position: arrow});
  expect((await chosen.textContent()).includes(" to "), "a click on an arrow selects a message");
  await timeline.press("n");
  expect(await count(".now") === 1, "N selects the next event");
}

async function checkComparison() {
  const page = await report("compare"), dots = page.locator(".spread canvas");
  await dots.press("End");
  const said = await page.locator(".spread .said").textContent();
  expect(/^ZooKeeper, seed \d+: /.test(said), "the keyboard goes from run to run");
  await dots.press("Enter");
  const opened = page.locator("details[open]");
  await opened.locator(".run canvas").first().waitFor();
  expect((await opened.locator("h2").textContent()).startsWith(said.split(":")[0]), "the slowest run opens");
}

async function checkGrid() {
  const page = await report("grid");
  const map = page.locator("table:has([style*='--heat'])").first(), cells = map.locator("[style*='--heat']");
  const header = await map.locator("thead th").allTextContents();
  expect(header.slice(-4).join() === "500ms,1500ms,3s,20s", "the values are in numerical order");
  const shade = (index) => cells.nth(index).evaluate((cell) => Number(cell.style.getPropertyValue("--heat")));
  expect(await shade(6) > 1.5 * await shade(2), "a longer fetch timeout gives a darker cell");
}

/// Tab reaches the first control of a page, and that is visible.
async function checkKeyboard(page, name) {
  await page.keyboard.press("Tab");
  expect(await page.locator("main :focus").isVisible(), `${name}: Tab enters the report`);
}

try {
  await checkRun();
  await checkComparison();
  await checkGrid();
  const names = readdirSync(pages).filter((file) => file.endsWith(".html")).map((file) => file.slice(0, -5));
  for (const [width, height, colorScheme] of [[400, 800, "light"], [1440, 900, "dark"]]) {
    for (const name of names) {
      const page = await report(name, {viewport: {width, height}, colorScheme});
      expect(await page.locator("main > :first-child .badge").isVisible(), `${name}: the verdict comes first`);
      await page.screenshot({path: join(pictures, `${name}-${width}.png`)});
      await checkKeyboard(page, name);
      await inspect(page, `${name}, ${colorScheme}`);
      await page.close();
    }
  }
} catch (error) {
  expect(false, error.stack);
} finally {
  await end();
}
