// The page's state: logs in, follows the changes, applies the filters, and says when it is behind.

import { openEarlier } from "./earlier.js";
import { ordersOf, turnaround } from "./orders.js";
import { followReview } from "./review.js";
import { call, pause, Refusal } from "./server.js";
import { byId, clock, DAY, duration, element, exactClock, folded, setText, useZone } from "./text.js";
import { openTimeline, refreshTimeline } from "./timeline.js";
import { Worklists } from "./worklists.js";

const BEHIND_MS = 3000;
const FRESH_MS = 4000;
const RETRY_MS = 250;
const ARROWS = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] };

/** Choices are kept in the address, so that a bookmark restores them. */
const choices = new URLSearchParams(location.search);
const ordersByPatient = new Map();
/** `heardAt` is by the browser's clock, `state.nowMs` by the server's. */
const feed = { state: null, heardAt: Date.now(), isConnected: true };
let worklists;

const now = () => (feed.state ? feed.state.nowMs + Date.now() - feed.heardAt : Date.now());

function choose(name, value) {
  if (value) choices.set(name, value);
  else choices.delete(name);
  history.replaceState(null, "", `?${choices}`);
  draw();
}

function drawNotice() {
  const { state, heardAt, isConnected } = feed;
  const behindMs = Date.now() - heardAt + (state?.behindMs ?? 0);
  const isBehind = behindMs > BEHIND_MS;
  const cause = isConnected ? "Waiting for the database." : "The board's server does not answer.";
  const effect = state ? `The board is behind: changes since ${exactClock(now() - behindMs)} may be missing.` : "";
  const searching = state?.searching ? "Older unread examinations are still being loaded." : "";
  const partial = state?.partial ? "There is more than the board can hold. Some orders may be missing." : searching;
  setText(byId("notice"), isBehind ? `${effect} ${cause}` : partial);
  byId("notice").hidden = !isBehind && !partial;
  setText(byId("pulse"), !state ? "Connecting" : isBehind ? "Behind" : "Live");
  byId("pulse").classList.toggle("live", Boolean(state) && !isBehind);
}

function drawModalities(orders, chosen) {
  const group = byId("modalities");
  const known = new Set([...group.children].map((button) => button.value));
  for (const value of new Set(["", chosen, ...orders.map((order) => order.modality ?? "")])) {
    if (known.has(value)) continue;
    const button = Object.assign(element("button", "", value || "All"), { value });
    button.addEventListener("click", () => choose("modality", value));
    group.insertBefore(button, [...group.children].find((other) => other.value > value) ?? null);
  }
  for (const button of group.children) button.setAttribute("aria-pressed", button.value === chosen);
}

function drawTurnaround(spans) {
  const tiles = spans.map(({ title, count, median, p90 }) =>
    element("div", "tile", element("h2", "", title), element("strong", "", duration(median)),
      element("p", "", count ? `median of ${count}\n90 %: ${duration(p90)}` : "none yet")));
  const section = byId("turnaround");
  if (section.textContent !== tiles.map((tile) => tile.textContent).join("")) section.replaceChildren(...tiles);
}

function draw() {
  document.documentElement.dataset.theme = choices.get("theme") ?? "";
  byId("wall").search = choices;
  setText(byId("clock"), clock(now()));
  if (worklists) drawNotice();
  if (!feed.state) return;
  const modality = choices.get("modality") ?? "";
  const horizon = now() - Number(byId("days").value) * DAY;
  const words = folded(byId("search").value).split(/[\s,]+/);
  const all = [...ordersByPatient.values()].flat();
  const orders = all.filter((order) => !modality || order.modality === modality);
  const shown = orders.filter((order) =>
    !(order.list.isFinished && order.touched < horizon) && words.every((word) => order.words.includes(word)));
  setText(byId("scope"), modality);
  drawModalities(all, modality);
  drawTurnaround(turnaround(orders, horizon));
  byId("cancelled").setAttribute("aria-pressed", choices.has("cancelled"));
  worklists.draw(shown, now(), choices.has("cancelled"));
}

function apply({ state, patients }) {
  Object.assign(feed, { state, heardAt: Date.now() });
  const gone = state.whole ? [...ordersByPatient.keys()] : state.gone;
  for (const id of gone) ordersByPatient.delete(id);
  for (const patient of patients) {
    const before = new Map(ordersByPatient.get(patient.id)?.map((order) => [order.key, order]));
    const orders = ordersOf(patient);
    for (const order of state.whole ? [] : orders) {
      const old = before.get(order.key);
      order.freshUntil = old?.list === order.list ? old.freshUntil : now() + FRESH_MS;
    }
    ordersByPatient.set(patient.id, orders);
  }
  refreshTimeline([...gone, ...patients.map(({ id }) => id)]);
  draw();
  // Benchmarks/board measures the delay of changes by this event.
  document.dispatchEvent(new CustomEvent("drawn", { detail: patients }));
}

async function follow(wall) {
  for (;;) {
    const answer = await call("changes", { after: feed.state?.version, wall }).catch((error) => error);
    // The session has ended. Loading the page again also removes the patients from it.
    if (answer instanceof Refusal) return location.reload();
    feed.isConnected = !(answer instanceof Error);
    if (answer.state) apply(answer);
    else await pause(RETRY_MS);
  }
}

function onKey(event) {
  if (document.querySelector("dialog[open]")) return;
  if (event.altKey || event.ctrlKey || event.metaKey || event.target === byId("days")) return;
  const isTyping = event.target === byId("search");
  if (event.key === "Enter" && event.shiftKey && !byId("find").hidden) openEarlier();
  else if (isTyping && ["ArrowDown", "Enter"].includes(event.key)) worklists.focus();
  else if (!isTyping && event.key === "/") byId("search").focus();
  else if (!isTyping && event.key in ARROWS) worklists.move(...ARROWS[event.key]);
  else return;
  event.preventDefault();
}

function showLogin() {
  const form = byId("login");
  form.hidden = false;
  byId("pulse").hidden = true;
  form.elements.name.focus();
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    call("login", Object.fromEntries(new FormData(form)))
      .then(() => location.reload(), (error) => setText(byId("refusal"), error.message));
  });
}

function showBoard(viewer) {
  byId("clock").title = useZone(viewer.timeZone);
  document.documentElement.classList.toggle("wall", viewer.wall);
  byId("board").hidden = false;
  byId("find").hidden = !viewer.search;
  byId("logout").hidden = !viewer.name;
  byId("days").value = choices.get("days") === "7" ? "7" : "1";
  worklists = new Worklists({ isWall: viewer.wall, open: openTimeline, redraw: draw });
  byId("search").addEventListener("input", draw);
  byId("days").addEventListener("change", ({ target }) => choose("days", target.value));
  byId("cancelled").addEventListener("click", () => choose("cancelled", choices.has("cancelled") ? "" : "1"));
  byId("logout").addEventListener("click", () => call("logout").then(() => location.reload()));
  byId("timeline").addEventListener("close", () => document.querySelector("dialog[open]") || worklists.focus());
  document.addEventListener("keydown", onKey);
  draw();
  follow(viewer.wall);
  if (!viewer.wall) followReview(() => feed.state);
}

function start() {
  call("viewer", { wall: location.pathname.endsWith("/wall") })
    .then(showBoard, (error) => (error instanceof Refusal ? showLogin() : setTimeout(start, RETRY_MS)));
}

byId("theme").addEventListener("click", () => {
  const system = matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light";
  choose("theme", (choices.get("theme") ?? system) === "dark" ? "light" : "dark");
});
setInterval(draw, 1000);
draw();
start();
