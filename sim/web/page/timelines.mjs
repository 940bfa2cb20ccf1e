// Shows the timelines of a view on one time axis, and below them those from before a change of the past.
// `View`, `enhance` and `repaint` come from the scripts of the reports (sim/report/html).
import {at, fragmentOf, keepFocus, rebuild} from "./dom.mjs";
import {areEqual} from "./work.mjs";

const REDRAW_MS = 300;  // during playback

export function addTimelines(player) {
  const axis = new View(), place = at("runs");
  let drawn = null, drawnAt = 0, isPressed = false;
  let furthest = null;  // of what was shown of the present work, the latest in time
  let previous = null;  // the same of the work before its faults were changed at an earlier time
  at("every-event").before(axis.element);

  function remember(shown) {
    if (furthest && furthest.work !== shown.work) {
      const isSameScenario = areEqual({...furthest.work, faults: []}, {...shown.work, faults: []});
      if (!isSameScenario || furthest.now > shown.now) previous = isSameScenario ? furthest : null;
      furthest = null;
    }
    if (!shown.traced && !(furthest?.now > shown.now)) furthest = shown;
  }

  function parts({view}, isPrevious) {
    return view.clusters.map(({title, timeline: {html, charts}}) => {
      const root = fragmentOf(html);
      if (isPrevious) {
        root.querySelector("h2").replaceChildren(`${title}, before you changed the faults `, buttonOf("Hide", () => {
          previous = null;
          draw();
        }));
      }
      return {root, charts};
    });
  }

  /// A range that the user has chosen is kept, and moves with the time.
  function rangeFor({work, view}) {
    const whole = [0, view.clusters[0].timeline.charts[0].duration_ns];
    if (!drawn || drawn.work.text !== work.text || axis.length >= axis.end) return whole;
    const isInSight = view.now_ns === drawn.now || view.over || (view.now_ns >= axis.from && view.now_ns <= axis.to);
    const from = isInSight ? axis.from : view.now_ns - (view.now_ns > axis.to ? 0.9 : 0.1) * axis.length;
    return [from, from + axis.length];
  }

  function draw() {
    const {shown} = player, range = rangeFor(shown), restoreFocus = keepFocus(place), top = place.scrollTop;
    const lists = () => [...place.querySelectorAll(".run > .items")];
    const positions = lists().map((list) =>  // a list that was scrolled to its end follows new events
      list.scrollHeight - list.clientHeight - list.scrollTop < 4 ? undefined : list.scrollTop);
    const all = [...parts(shown, false), ...previous ? parts(previous, true) : []];
    for (const picture of axis.pictures.splice(0)) repaint.delete(picture);
    place.replaceChildren(...all.map(({root}) => root));
    for (const {root, charts} of all.toReversed()) enhance(root, charts, {view: axis});  // the last sets the incident
    axis.show(range);
    for (const picture of axis.pictures) picture.draw();  // which gives them their height
    place.scrollTop = top;
    lists().forEach((list, i) => list.scrollTop = positions[i] ?? (shown.view.over ? 0 : list.scrollHeight));
    restoreFocus();
    [drawn, drawnAt] = [shown, performance.now()];
  }

  player.addEventListener("change", () => {
    const {shown} = player, result = shown?.view?.result ?? null;
    if (rebuild(at("result"), result, () => result ? [fragmentOf(result)] : [])) enhance(at("result"), []);
    if (!shown?.view || shown === drawn) return;
    remember(shown);
    const canWait = player.isPlaying && shown.work === drawn?.work;
    if (!canWait || (!isPressed && performance.now() - drawnAt >= REDRAW_MS)) draw();
  });
  player.addEventListener("open", () => furthest = previous = null);
  player.addEventListener("look", ({detail: range}) => axis.show(range));
  place.addEventListener("pointerdown", () => isPressed = true);
  for (const event of ["pointerup", "pointercancel"]) addEventListener(event, () => isPressed = false);
}
