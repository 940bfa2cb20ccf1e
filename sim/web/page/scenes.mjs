// Guided scenes (sim/web/scenes.json). The step that is shown is a function of the time, and playback pauses where a
// step begins. A scene's text describes one work, so the page says when the work is another.
import {at, on, setText} from "./dom.mjs";
import {SECOND} from "./player.mjs";
import {areEqual} from "./work.mjs";

/// `texts`: of the built-in scenarios, by name. `open(work)` shows the start of a run.
/// Returns a function that closes the scene.
export function addScenes(player, history, scenes, texts, open) {
  let scene = null;
  const workOf = ({scenario, seed, coordination}) => ({text: texts[scenario], seed, mode: coordination, faults: []});
  const starts = () => scene.steps.map(({from_s: from}) => Math.round(from * SECOND));
  const stepAt = (ns) => starts().findLastIndex((start) => start <= ns);

  function show() {
    const isIntact = scene !== null && areEqual(history.work, workOf(scene));
    player.pauses = isIntact ? starts() : [];
    at("scene").hidden = !scene;
    if (!scene) return;
    const step = stepAt(player.view?.now_ns ?? 0), {say, from_s: from} = scene.steps[step];
    setText(at("question"), scene.question);
    setText(at("scene-step"), isIntact ? `Step ${step + 1} of ${scene.steps.length}, at ${from} s` : "Changed");
    setText(at("told"), isIntact ? say : "You have changed the run, so the text of this scene no longer describes it.");
    at("next").hidden = !isIntact || step + 1 === scene.steps.length;
    at("restart-scene").hidden = isIntact;
  }

  function select(next) {
    scene = next;
    at("scenes").value = scene ? scenes.indexOf(scene) : "";
    if (scene) open(workOf(scene));
    show();
  }

  at("scenes").append(...scenes.map(({question}, index) => element("option", {value: index}, question)));
  on("scenes", "change", () => select(scenes[at("scenes").value] ?? null));
  on("restart-scene", "click", () => select(scene));
  on("leave", "click", () => select(null));
  on("next", "click", () => {
    const step = stepAt(player.now), {speed, look_s: look} = scene.steps[step];
    if (player.isPlaying) {
      player.play(false);
      return player.seek(starts()[step + 1]);
    }
    at("speed").value = player.speed = speed ?? player.speed;
    if (look) player.dispatchEvent(new CustomEvent("look", {detail: look.map((seconds) => seconds * SECOND)}));
    player.play(true);
  });
  player.addEventListener("change", show);
  return () => select(null);
}
