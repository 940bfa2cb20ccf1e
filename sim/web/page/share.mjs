// The download and the link of the work. While the panel is open they follow every change, and until the new run has
// reached its end there are none. The panel has a simulator of its own, so that playback goes on meanwhile.
import {at, on} from "./dom.mjs";
import {toFragment} from "./link.mjs";
import {Abandoned, Simulator} from "./simulator.mjs";

/// Returns `exported(work)`, which resolves as `exported` in sim/web/work.hpp, or to null if that has failed.
export function addShare(history) {
  const simulator = new Simulator();
  let latest = null;  // {work, response}

  function show({text = "", link = "", digests = {}, note = ""}) {
    at("file").value = text;
    at("link").value = link;
    at("digest").replaceChildren(...Object.entries(digests).flatMap(([mode, digest]) =>
      [`${mode} digest `, element("code", {}, digest), " "]), note);
    at("copied").textContent = "";
    at("copy-link").disabled = at("copy-file").disabled = !text;
    URL.revokeObjectURL(at("save").href);
    if (text) at("save").href = URL.createObjectURL(new Blob([text], {type: "application/json"}));
    else at("save").removeAttribute("href");
    at("share").ariaBusy = false;
  }

  async function make(work) {
    simulator.abandon();
    show({note: "Running the scenario to its end…"});
    at("share").ariaBusy = true;
    try {
      const response = await simulator.ask({do: "export", work});
      const link = new URL(await toFragment(response.text, work.mode), location).href;
      if (latest?.work === work) show({...response, link});
      return response;
    } catch (error) {
      if (error instanceof Abandoned || latest?.work !== work) return null;
      show({note: error.problems?.length ? "The scenario has errors, so there is no run to share." : error.message});
      return null;
    }
  }

  function exported(work) {
    if (latest?.work !== work) latest = {work, response: make(work)};
    return latest.response;
  }

  async function copy(field, what) {
    try {
      await navigator.clipboard.writeText(field.value);
      at("copied").textContent = `${what} was copied to the clipboard.`;
    } catch {
      field.select();
      at("copied").textContent = `${what} is selected. Copy it manually: this page cannot write to the clipboard.`;
    }
  }

  history.addEventListener("change", () => {
    if (at("share").open) return void exported(history.work);
    latest = null;
    simulator.abandon();
    show({});
  });
  on("share", "toggle", () => { if (at("share").open) exported(history.work); });
  on("copy-link", "click", () => copy(at("link"), "The link"));
  on("copy-file", "click", () => copy(at("file"), "The scenario"));
  return exported;
}
