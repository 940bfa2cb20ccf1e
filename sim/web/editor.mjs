// The list of what fits where one writes a scenario, below the text. The schema is fetched once somebody wants to write.
import {complete} from "./complete.mjs";

const MOST = 24;  // that are listed
let schema = null;

/// `text`: a textarea; `list`: where buttons go; `says`: where the one that has the focus is explained.
export async function completeIn(text, list, says) {
  if (schema) return;
  schema = await fetch("scenario.schema.json").then((file) => file.json());
  const tell = () => {
    const fits = complete(text.value, text.selectionStart, schema);
    says.textContent = fits.length > 1 ? "Completions (press Ctrl+Space to select one):" : fits[0]?.says ?? "";
    list.replaceChildren(...fits.slice(0, MOST).map((fit) => {
      const button = document.createElement("button");
      Object.assign(button, {type: "button", textContent: fit.name, title: fit.says});
      for (const event of ["focus", "pointerenter"]) button.addEventListener(event, () => says.textContent = fit.says);
      button.addEventListener("click", () => {
        text.focus();
        text.setSelectionRange(fit.from, fit.to);
        // As if typed, so that it can be undone.
        if (!document.execCommand("insertText", false, fit.text)) text.setRangeText(fit.text, fit.from, fit.to, "end");
        text.setSelectionRange(fit.cursor, fit.cursor);
        text.dispatchEvent(new Event("input"));
        tell();
      });
      const item = document.createElement("li");
      item.append(button);
      return item;
    }));
  };
  for (const event of ["input", "click", "keyup"]) text.addEventListener(event, tell);
  text.addEventListener("keydown", (event) => {
    if (!event.ctrlKey || event.key !== " ") return;
    event.preventDefault();
    tell();
    list.querySelector("button")?.focus();
  });
  tell();
}
