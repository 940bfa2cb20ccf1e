// Links: "#run=" and an exported scenario, compressed and in URL-safe Base64. No server receives a fragment.
// Every release has written this format. Only "&mode=" is newer.
import {workOf} from "./work.mjs";

/// It does not use a Response, for which Firefox reports a failure of the stream even if that is caught.
async function through(stream, bytes) {
  const reader = new Blob([bytes]).stream().pipeThrough(stream).getReader(), chunks = [];
  for (let part; !(part = await reader.read()).done;) chunks.push(part.value);
  return new Uint8Array(await new Blob(chunks).arrayBuffer());
}

export async function toFragment(text, mode) {
  const packed = await through(new CompressionStream("deflate-raw"), new TextEncoder().encode(text));
  const digits = btoa(Array.from(packed, (byte) => String.fromCharCode(byte)).join(""));
  const safe = digits.replaceAll("+", "-").replaceAll("/", "_").replace(/=+$/, "");
  return `#run=${safe}${mode === "both" ? "&mode=both" : ""}`;
}

/// Null if the fragment has no run. Throws if the run is damaged. Punctuation after the link is ignored.
export async function fromFragment(fragment) {
  const digits = fragment.match(/[#&]run=([\w-]*)/)?.[1];
  if (digits === undefined) return null;
  const packed = Uint8Array.from(atob(digits.replaceAll("-", "+").replaceAll("_", "/")), (c) => c.charCodeAt(0));
  const text = new TextDecoder().decode(await through(new DecompressionStream("deflate-raw"), packed));
  if (text === "") throw new Error("the link has no scenario");
  return workOf(text, fragment.includes("&mode=both") ? "both" : "");
}
