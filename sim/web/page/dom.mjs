// Small helpers for the parts of the page. `element` and `buttonOf` come from sim/report/html/elements.js.
// Elements are updated in place where possible, so that they keep the focus during playback.

export const at = (id) => document.getElementById(id);
export const on = (id, event, act) => at(id).addEventListener(event, act);

export function setText(node, text) {
  if (node.textContent !== text) node.textContent = text;
}

/// Returns a function that gives the focus to the successor of the control in `place` that has it now.
export function keepFocus(place) {
  const all = () => [...place.querySelectorAll("button, canvas, summary, select, [tabindex]")];
  const index = all().indexOf(document.activeElement);
  return () => { if (index >= 0) (all()[index] ?? all().at(-1))?.focus({preventScroll: true}); };
}

const keys = new WeakMap();

/// Replaces the children of `place` if `data` differ from those of the previous call. Returns whether it did.
export function rebuild(place, data, build) {
  const key = JSON.stringify(data), restoreFocus = keepFocus(place);
  if (keys.get(place) === key) return false;
  keys.set(place, key);
  place.replaceChildren(...build());
  restoreFocus();
  return true;
}

/// `html` is from the simulator's renderer, which has escaped the user's text.
export const fragmentOf = (html) => element("div", {innerHTML: html});
