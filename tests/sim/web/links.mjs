// Each link of FOLDER/links.json opens, with the seed and the digest that `kraftsim replay` has for its scenario.
// test_web.py writes that file from the files of earlier releases.
import {readFileSync} from "node:fs";
import {join} from "node:path";
import {inflateRawSync} from "node:zlib";
import {run} from "./driver.mjs";

await run(async ({open, expect, kraftsim, folder}) => {
  const user = await open();
  for (const [name, link] of Object.entries(JSON.parse(readFileSync(join(folder, "links.json"), "utf8")))) {
    const kind = await user.follow(link), {digests: [digest]} = await user.share();
    const replayed = kraftsim(inflateRawSync(Buffer.from(link.slice("#run=".length), "base64url")), "replay",
        "--format", "json");
    expect(["shared", "changed"].includes(kind) && replayed.includes(digest),
           `${name} opens as ${kind}, digest ${digest}`);
  }
});
