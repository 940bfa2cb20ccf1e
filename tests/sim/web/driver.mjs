// What the playground's browser tests share: a local server, and a user's actions, each of which waits for its result.
// Every test takes the arguments SITE KRAFTSIM BROWSER FOLDER, writes only to FOLDER, and exits with 1 if a check fails.
import {spawnSync} from "node:child_process";
import {existsSync, mkdirSync, readFileSync, writeFileSync} from "node:fs";
import {createServer} from "node:http";
import {extname, join, normalize, resolve} from "node:path";
import {start} from "../../support/browser.mjs";

const TYPES = {".html": "text/html", ".mjs": "text/javascript", ".js": "text/javascript", ".json": "application/json",
               ".css": "text/css", ".wasm": "application/wasm"};
export const LAPTOP = {width: 1366, height: 650};

/// Resolves to its address. It ends with the program.
export async function serve(site) {
  const server = createServer((request, response) => {
    const path = join(site, normalize(new URL(request.url, "http://x").pathname).replace(/\/$/, "/index.html"));
    if (!existsSync(path)) return response.writeHead(404).end();
    response.writeHead(200, {"content-type": TYPES[extname(path)] ?? "text/plain"}).end(readFileSync(path));
  });
  await new Promise((ready) => server.listen(0, "127.0.0.1", ready));
  return `http://127.0.0.1:${server.address().port}/`;
}

/// A linear congruential generator, so that a seed gives the same actions in every browser.
export function randomOf(seed) {
  let state = BigInt(seed);
  const below = (count) => {
    state = (state * 6364136223846793005n + 1442695040888963407n) % 2n ** 64n;
    return Number(state >> 33n) % count;
  };
  return {below, pick: (list) => list[below(list.length)]};
}

export class User {
  constructor(page) {
    this.page = page;
    page.setDefaultTimeout(120000);
  }

  at(selector) { return this.page.locator(selector); }
  async settle() {
    await this.page.waitForFunction(() => document.querySelector("#dashboard[aria-busy=false]") &&
        !document.querySelector("#share[aria-busy=true]"));
  }
  async click(selector) {
    await this.at(selector).first().click();
    await this.settle();
  }
  async select(selector, value) {
    await this.at(selector).selectOption(value);
    await this.settle();
  }
  async fill(selector, text) {
    await this.at(selector).fill(text);
    await this.at(selector).blur();
    await this.settle();
  }
  /// With keys, because in Firefox `fill` causes no change event.
  async setSeed(text) {
    await this.at("#seed").selectText();
    await this.at("#seed").pressSequentially(text);
    await this.at("#seed").press("Enter");
    await this.settle();
  }
  /// Firefox's driver numbers both clicks of a double click 1, unlike a mouse.
  async doubleClick(selector) {
    if (this.page.context().browser().browserType().name() === "chromium") {
      await this.at(selector).first().dblclick();
    } else {
      await this.at(selector).first().click();
      await this.at(selector).first().dispatchEvent("click", {detail: 2});
    }
    await this.settle();
  }
  async reload() {
    await this.page.reload();
    await this.settle();
  }
  async follow(link) {
    await this.page.evaluate((hash) => {
      document.querySelector("#notice").dataset.kind = "";
      location.hash = hash;
    }, link.slice(link.indexOf("#")));
    await this.page.waitForSelector('#notice:not([data-kind=""])', {state: "attached"});
    await this.settle();
    return this.at("#notice").getAttribute("data-kind");
  }
  /// Pastes a scenario into the editor.
  async write(scenario) {
    await this.click("[data-opens=writing]");
    await this.at("#text").evaluate((area, text) => {
      area.value = text;
      area.dispatchEvent(new InputEvent("input", {inputType: "insertFromPaste"}));
    }, typeof scenario === "string" ? scenario : JSON.stringify(scenario, null, 1));
    await this.settle();
  }
  goTo(seconds) { return this.fill("#time", String(seconds)); }
  node(name) { return `[data-node="${name}"]`; }
  async inject(type, name, duration = "10s") {
    await this.at(`#deeds [value=${type}]`).check();
    await this.fill("#long", duration);
    await this.click(this.node(name));
  }
  /// In Firefox, `fill` appends to a number.
  setSeeds(seeds) { return this.at("#so-many").evaluate((input, count) => input.value = count, seeds); }
  async sweep(seeds) {
    await this.click("[data-opens=crowd]");
    await this.setSeeds(seeds);
    await this.at("#run-many").click();
    await this.page.waitForSelector("#sweep-report[aria-busy=false]", {state: "attached"});
  }
  /// {digests, download, link}, as the Share panel has them.
  async share() {
    await this.click("[data-opens=share]");
    await this.page.waitForSelector("#save[href]");
    return {digests: await this.at("#digest code").allTextContents(), link: await this.at("#link").inputValue(),
            download: await this.at("#save").evaluate(async ({href}) => (await fetch(href)).text())};
  }

  text(selector) { return this.at(selector).first().textContent(); }
  state(name) { return this.at(this.node(name)).first().getAttribute("data-state"); }
  names(selector) { return this.at(selector).evaluateAll((all) => all.map((one) => one.dataset.node)); }
  /// "bad: Stalled", of the last cluster.
  tile(key) {
    return this.at(`[data-tile=${key}]`).last().evaluate((tile) => `${tile.dataset.tone}: ${tile.children[1].textContent}`);
  }
}

export async function run(test) {
  const [site, program, browserPath, folder, ...rest] = process.argv.slice(2);
  mkdirSync(folder, {recursive: true});
  const address = await serve(site), browser = await start(browserPath, 1400);
  const open = async (options = {}, fragment = "") => {
    const user = new User(await browser.open(address + fragment, {viewport: LAPTOP, ...options}));
    await user.settle();
    return user;
  };
  /// Runs the command on this text as playground.json. Returns its output.
  const kraftsim = (text, command, ...options) => {
    writeFileSync(join(folder, "playground.json"), text);
    return spawnSync(resolve(program), [command, "playground.json", ...options], {cwd: folder, encoding: "utf8"}).stdout;
  };
  try {
    await test({...browser, open, kraftsim, folder, rest});
  } catch (error) {
    browser.expect(false, error.stack);
  }
  await browser.end();
}
