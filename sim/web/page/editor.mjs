// The editor of the work's text, with line numbers, completions and the scenario's problems.
// It has no copy of the text: each keystroke changes the work.
import {complete} from "./complete.mjs";
import {at, on, rebuild, setText} from "./dom.mjs";
import {problemText} from "./simulator.mjs";
import {withText} from "./work.mjs";

const MOST = 24;  // completions that are listed
const TYPING_PAUSE_MS = 2000;  // ends a step of the history

function addCompletions(text, schema) {
  const list = at("fits"), says = at("fits-says");
  const tell = () => {
    const fits = complete(text.value, text.selectionStart, schema);
    says.textContent = fits.length > 1 ? "Completions (press Ctrl+Space to select one):" : fits[0]?.says ?? "";
    list.replaceChildren(...fits.slice(0, MOST).map((fit) => {
      const button = buttonOf(fit.name, () => {
        text.focus();
        text.setSelectionRange(fit.from, fit.to);
        // As if typed, so that the browser can undo it.
        if (!document.execCommand("insertText", false, fit.text)) text.setRangeText(fit.text, fit.from, fit.to, "end");
        text.setSelectionRange(fit.cursor, fit.cursor);
        text.dispatchEvent(new Event("input"));
      });
      button.title = fit.says;
      for (const event of ["focus", "pointerenter"]) button.addEventListener(event, () => says.textContent = fit.says);
      return element("li", {}, button);
    }));
  };
  for (const event of ["input", "click", "keyup"]) text.addEventListener(event, tell);
  text.addEventListener("keydown", (event) => {
    if (!event.ctrlKey || event.key !== " ") return;
    event.preventDefault();
    tell();
    list.querySelector("button")?.focus();
  });
}

function problemItem(text, problem) {
  const {line, column, warning} = problem;
  if (line === 0) {
    const hint = problem.pointer.startsWith("/faults") ? "An injected fault does not fit; Clear faults removes it. " : "";
    return element("li", {}, hint + problemText(problem));
  }
  const button = buttonOf(`${warning ? "Warning, line" : "Line"} ${line}: ${problemText(problem)}`, () => {
    const start = text.value.split("\n").slice(0, line - 1).reduce((sum, one) => sum + one.length + 1, 0) + column - 1;
    text.focus();
    text.setSelectionRange(start, start + 1);
  });
  button.title = problem.message;
  return element("li", {data: {line, tone: warning ? "warn" : "bad"}}, button);
}

export function addEditor(player, history) {
  const text = at("text");
  let series = null, typedAt = 0;

  player.addEventListener("change", () => {
    const {work} = history, {view, error} = player.shown?.work === work ? player.shown : {};
    if (text.value !== work.text.replace(/\r\n?/g, "\n")) text.value = work.text;
    setText(at("lines"), text.value.split("\n").map((_, index) => index + 1).join("\n"));
    const problems = view?.problems ?? error?.problems;
    if (problems) rebuild(at("problems"), problems, () => problems.map((one) => problemItem(text, one)));
  });
  on("text", "scroll", () => at("lines").scrollTop = text.scrollTop);
  on("text", "input", ({inputType}) => {
    if (inputType === "insertFromPaste" || performance.now() - typedAt > TYPING_PAUSE_MS) series = Symbol();
    typedAt = performance.now();
    history.change((work) => withText(work, text.value), series);
    player.play(false);
    player.seek(0);
  });
  at("writing").addEventListener("toggle", async () => {
    try {
      addCompletions(text, await (await fetch("scenario.schema.json")).json());
    } catch {
      at("fits-says").textContent = "There are no completions, because the schema could not be loaded.";
    }
  }, {once: true});
}
