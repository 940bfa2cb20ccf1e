// The controls of the time, and the line that reports the latest event.
// It also marks the dashboard while that does not belong to the present work.
import {at, on, setText} from "./dom.mjs";
import {SECOND} from "./player.mjs";

const seconds = (ns) => `${(ns / SECOND).toFixed(1)} s`;

export function addTransport(player, history) {
  let isScrubbing = false;

  player.addEventListener("change", () => {
    const {view, error, work} = player.shown ?? {};
    at("dashboard").ariaBusy = player.isBusy;
    at("dashboard").toggleAttribute("data-stale", !view || work !== history.work);
    for (const id of ["playback", "cluster-status", "cluster", "timeline"]) at(id).inert = !view;
    setText(at("run-error"), !error ? "" : error.problems?.length ? "The scenario has errors, so there is no run."
        : error.message);
    at("run-problem").hidden = !error;
    at("retry").hidden = Boolean(error?.problems?.length);
    if (!view) return;
    at("time").max = view.duration_ns / SECOND;
    if (!isScrubbing) at("time").value = player.now / SECOND;
    setText(at("now"), `${seconds(view.now_ns)} / ${seconds(view.duration_ns)}`);
    at("now").dataset.seconds = view.now_ns / SECOND;
    setText(at("play"), player.isPlaying ? "Pause" : view.over ? "Replay" : "Play");
    at("play").dataset.playing = player.isPlaying;
    const hint = player.shown.traced ? "Search the events, or zoom in and click a message, to see its causes." : "";
    setText(at("happened"), hint || view.latest.text || "Press Play, then click a node to inject a fault.");
    Object.assign(at("happened"), {title: view.latest.text}).dataset.tone = hint ? "" : view.latest.tone;
    at("to-result").hidden = !view.over;
  });

  function seek(ns, traced) {
    player.play(false);
    player.seek(ns, traced);
  }
  on("play", "click", () => {
    if (player.view.over) player.seek(0);
    player.play(!player.isPlaying);
  });
  on("time", "input", () => isScrubbing = true);
  for (const event of ["pointerup", "blur"]) on("time", event, () => isScrubbing = false);
  on("time", "change", () => {
    isScrubbing = false;
    const {valueAsNumber: value, max, step} = at("time");
    seek(max - value < step / 2 ? player.view.duration_ns + 1e6 : value * SECOND);
  });
  for (const id of ["rewind", "retry"]) on(id, "click", () => seek(0));
  on("back", "click", () => seek(player.now - SECOND));
  on("forward", "click", () => seek(player.now + SECOND));
  on("every-event", "click", () => seek(player.view.duration_ns, true));
  on("speed", "change", () => player.speed = Number(at("speed").value));
  on("to-result", "click", () => {
    at("result").scrollIntoView();
    at("result").focus({preventScroll: true});
  });
}
