// What fits at a place of a scenario, by the scenarios' JSON Schema. The text may be unfinished, as text is while one
// writes. Knows no page: tests ask it in Node.

/// Where the text stands at `cursor`: {path, inKey, from, to, keys}. `path`: keys and places that lead there; `inKey`:
/// a key is written there, not a value; `from`, `to`: the word that is there already; `keys`: those that the object has.
function placeOf(text, cursor) {
  const open = [];  // objects and lists around the place: {kind, key, keys, item, from}
  const words = /"(?:[^"\\\n]|\\.)*"?|[{}[\]:,]|[^\s"{}[\]:,]+/g;
  let from = cursor, to = cursor, inKey = false;
  for (let found; (found = words.exec(text)) && found.index < cursor;) {
    const word = found[0], end = found.index + word.length, top = open.at(-1);
    const isWord = !/^[{}[\]:,]$/.test(word);
    if (isWord && cursor <= end && !(cursor === end && /^".*"$/.test(word) && word.length > 1)) {
      [from, to] = [found.index, end];
      break;
    }
    if (word === "{" || word === "[") open.push({kind: word, key: null, keys: [], item: 0});
    else if (word === "}" || word === "]") open.pop();
    else if (word === "," && top) [top.key, top.item] = [null, top.item + 1];
    else if (isWord && top?.kind === "{" && top.key === null) {
      top.key = word.replaceAll('"', "");
      top.keys.push(top.key);
    }
  }
  const top = open.at(-1);
  if (top?.kind === "{") {
    // What follows the last key and no colon yet is still that key.
    const before = text.slice(0, from).trimEnd();
    inKey = before.endsWith("{") || before.endsWith(",");
    if (inKey) {  // those that come later are there, too
      let depth = 0;
      for (let later; (later = words.exec(text)) && depth >= 0;) {
        if (later.index < to) continue;
        if ("{[".includes(later[0])) ++depth;
        else if ("}]".includes(later[0])) --depth;
        else if (depth === 0 && later[0].startsWith('"') && /^\s*:/.test(text.slice(later.index + later[0].length))) {
          top.keys.push(later[0].replaceAll('"', ""));
        }
      }
    }
  }
  const path = open.map((one) => one.kind === "{" ? one.key : one.item);
  if (inKey) path.pop();
  return {path, inKey, from, to, keys: top?.keys ?? []};
}

/// The schemas that may hold for a value: references followed, alternatives side by side.
function meanings(schema, root) {
  if (!schema) return [];
  if (schema.$ref) {
    const target = schema.$ref.slice(2).split("/").reduce((at, key) => at?.[key.replaceAll("~1", "/")], root);
    return meanings(target, root).map((one) => ({...one, description: schema.description ?? one.description}));
  }
  const others = [...schema.oneOf ?? [], ...schema.anyOf ?? []].flatMap((one) => meanings(one, root));
  return [schema, ...others];
}

/// [{name, text, says, from, to, cursor}]: what can stand there, with a sentence about it; `cursor`: where one goes on
/// writing once `text` has replaced what is between `from` and `to`.
export function complete(text, cursor, schema) {
  const {path, inKey, from, to, keys} = placeOf(text, cursor);
  let here = [schema];
  for (const step of path) {
    here = here.flatMap((one) => meanings(one, schema)).map((one) => typeof step === "number" ? one.items
        : one.properties?.[step] ?? (typeof one.additionalProperties === "object" ? one.additionalProperties : null));
  }
  here = here.flatMap((one) => meanings(one, schema));
  const begun = text.slice(from, cursor).replaceAll('"', "").toLowerCase();
  const found = new Map();
  const add = (name, says, written, back = 0) => {
    if (found.has(name) || !name.toLowerCase().includes(begun)) return;
    found.set(name, {name, text: written, says: says ?? "", from, to, cursor: from + written.length - back});
  };
  for (const one of here) {
    if (inKey) {
      for (const [key, value] of Object.entries(one.properties ?? {})) {
        if (keys.includes(key) || key === "$schema") continue;
        const [says] = meanings(value, schema).map((meant) => meant.description).filter(Boolean);
        const colon = /^\s*:/.test(text.slice(to)) ? "" : ": ";
        const kinds = meanings(value, schema).map((meant) => meant.type);
        const empty = !colon ? "" : kinds.includes("object") ? "{}" : kinds.includes("array") ? "[]" : "";
        add(key, says, `"${key}"${colon}${empty}`, empty.length / 2);
      }
      continue;
    }
    for (const value of one.enum ?? []) add(String(value), one.description, JSON.stringify(value));
    if (one.type === "boolean") for (const value of ["true", "false"]) add(value, one.description, value);
    if (one.default !== undefined) {
      add(String(one.default), `Default value. ${one.description ?? ""}`.trim(), JSON.stringify(one.default));
    }
    if (one.type === "object" && from === to) add("{ }", one.description, "{}", 1);
  }
  const isBegun = ({name}) => name.toLowerCase().startsWith(begun);
  return [...found.values()].sort((a, b) => isBegun(b) - isBegun(a));
}
