// Previews of series. Only those in sight are fetched, one at a time, so they never hold up the board's changes.

import { pause, post } from "./server.js";
import { element } from "./text.js";

const KEPT_MAX = 300;
const RETRY_MS = 10_000;

/** A bitmap, or the error of the last seconds. They outlast redraws. */
const outcomes = new Map();
const watched = new Set();
let queue = Promise.resolve();

function paint(canvas) {
  const outcome = outcomes.get(canvas.key);
  const hasFailed = outcome instanceof Error;
  canvas.note.textContent = hasFailed ? outcome.message : "";
  if (!outcome || hasFailed) return;
  Object.assign(canvas, { width: outcome.width, height: outcome.height }).getContext("2d").drawImage(outcome, 0, 0);
  canvas.classList.add("loaded");
}

async function load(canvas) {
  if (!canvas.isInSight || !canvas.isConnected) return;
  if (!outcomes.has(canvas.key)) {
    const outcome = await post("preview", JSON.parse(canvas.key))
      .then((answer) => answer.blob()).then(createImageBitmap).catch((error) => error);
    outcomes.set(canvas.key, outcome);
    if (outcomes.size > KEPT_MAX) outcomes.delete(outcomes.keys().next().value);
    if (outcome instanceof Error) pause(RETRY_MS).then(() => outcomes.delete(canvas.key));
  }
  paint(canvas);
}

function request(canvas) {
  if (canvas.isQueued || canvas.matches(".loaded")) return;
  canvas.isQueued = true;
  queue = queue.then(() => load(canvas)).then(() => (canvas.isQueued = false));
}

const sight = new IntersectionObserver((entries) => {
  for (const { target, isIntersecting } of entries) request(Object.assign(target, { isInSight: isIntersecting }));
});

setInterval(() => {
  for (const canvas of watched) {
    if (canvas.isConnected) request(canvas);
    else if (watched.delete(canvas)) sight.unobserve(canvas);
  }
}, 1000);

/** The canvas, and the note that says why it is empty. */
export function preview(id, { study, uid }) {
  const canvas = Object.assign(element("canvas", "preview"), {
    key: JSON.stringify({ id, study, series: uid }), note: element("span", "absent"), role: "img", ariaLabel: "Preview",
  });
  paint(canvas);
  watched.add(canvas);
  sight.observe(canvas);
  return [canvas, canvas.note];
}
