// How long a page with all events of a run takes to open, and how smoothly it moves: `tools/web --speed`.
//   node bench/page_speed.mjs KRAFTSIM BROWSER FOLDER
import {execFileSync} from "node:child_process";
import {mkdirSync, statSync} from "node:fs";
import {createRequire} from "node:module";
import {join, resolve} from "node:path";
import {pathToFileURL} from "node:url";

const [kraftsim, browserPath, folder] = process.argv.slice(2);
const {chromium} = createRequire(resolve("build/web-tools/package.json"))("playwright-core");
const MB = 2 ** 20, MOST = {size: 20 * MB, open: 2000, frame: 50};  // of a million events
mkdirSync(folder, {recursive: true});

/// Events that a run of this many simulated seconds has.
const make = (seconds, file) => {
  const options = ["--coordination", "kraft", "--set", `/duration=${seconds}s`, "--set", "/expect=[]", "--html", file, "--events", "--format", "json"];
  return JSON.parse(execFileSync(kraftsim, ["run", "scenarios/demo.json", ...options],
      {encoding: "utf8", maxBuffer: 1e9, stdio: ["ignore", "pipe", "ignore"]})).runs[0].events;
};
const browser = await chromium.launch({executablePath: browserPath, args: ["--no-sandbox", "--disable-gpu"]});
let missed = 0;
console.log("    events     size    opens after   95 of 100 frames, all of it in sight   and arrows in sight");
try {
  const perSecond = make(120, join(folder, "try.html")) / 120;
  for (const wanted of [1e4, 1e5, 1e6]) {
    const file = join(folder, `${wanted}.html`), events = make(Math.max(12, Math.ceil(1.03 * wanted / perSecond)), file);
    const opened = [];
    let page;
    for (let i = 0; i < 3; ++i) {
      await page?.close();
      page = await browser.newPage({viewport: {width: 1280, height: 900}});
      await page.goto(pathToFileURL(resolve(file)).href);
      opened.push(await page.evaluate(() => new Promise((done) => requestAnimationFrame(() =>
          setTimeout(() => done(performance.now()))))));
    }
    const drag = async () => {
      await page.locator("main canvas").first().scrollIntoViewIfNeeded();
      const box = await page.locator("main canvas").first().boundingBox();
      await page.evaluate(() => {
        window.frames_ms = [];
        let before = performance.now();
        const next = (now) => { frames_ms.push(now - before); before = now; window.frame = requestAnimationFrame(next); };
        window.frame = requestAnimationFrame(next);
      });
      await page.mouse.move(box.x + 400, box.y + 60);
      await page.mouse.down();
      for (let i = 0; i < 120; ++i) await page.mouse.move(box.x + 400 + 200 * Math.sin(i / 10), box.y + 60);
      await page.mouse.up();
      return page.evaluate(() => {
        cancelAnimationFrame(window.frame);
        const sorted = frames_ms.slice(2).sort((a, b) => a - b);
        return sorted[Math.floor(0.95 * sorted.length)];
      });
    };
    await page.evaluate(() => repaint.forEach(({view}) => view.show([0, view.end * 0.9])));
    const far = await drag();
    await page.evaluate(() => repaint.forEach(({view}) => view.show([15e9, 15.2e9])));
    const near = await drag(), size = statSync(file).size, open = opened.sort((a, b) => a - b)[1];
    const held = wanted < 1e6 || size <= MOST.size && open <= MOST.open && Math.max(far, near) <= MOST.frame;
    if (!held) ++missed;
    console.log(`${events.toLocaleString("en").padStart(10)} ${(size / MB).toFixed(1).padStart(5)} MB ${open.toFixed(0).padStart(9)} ms` +
        `${far.toFixed(0).padStart(33)} ms ${near.toFixed(0).padStart(20)} ms${held ? "" : "   MISSED"}`);
    await page.close();
  }
} finally {
  await browser.close();
}
process.exit(missed);
