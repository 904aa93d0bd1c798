// One time axis for requests, errors, p99, faults and leader changes, and the same events in words.
import { GAP_MS, KEPT_MS, events, history } from "./history.js";
import { byId, clock, html, rate, show, span, svg } from "./text.js";

const SHAPES = { fault: "▲", repair: "●", leader: "◆" };
const LANES = [
  { field: "requests", title: "Requests a second", format: rate, floor: 10 },
  { field: "p99Ms", title: "p99", format: span, floor: 1 },
  { field: "errors", title: "Errors a second", format: rate, floor: 1 },
];
const [TOP, LANE, MARGIN] = [50, 62, 8];

function lane({ field, title, format, floor }, place, samples, x, width) {
  const base = TOP + (place + 1) * LANE - 6;
  const peak = Math.max(0, ...samples.map((one) => one[field]));
  const y = (value) => (base - (value / Math.max(peak, floor)) * (LANE - 24)).toFixed(1);
  const steps = samples.map((one, index) => {
    if (one[field] === null) return "";
    const former = samples[index - 1];
    const isJoined = former && former[field] !== null && one.atMs - former.atMs <= Math.min(GAP_MS, one.seconds * 1500);
    return `${isJoined ? "L" : "M"}${x(one.atMs - one.seconds * 1000)} ${y(one[field])}H${x(one.atMs)}`;
  });
  return [
    svg("path", { class: "axis", d: `M${MARGIN} ${base}H${width - MARGIN}` }),
    svg("path", { class: `line ${peak ? field : ""}`, d: steps.join("") }),
    svg("text", { x: MARGIN, y: base - LANE + 20 }, `${title} · ${peak ? `peak ${format(peak)}` : "none"}`),
  ];
}

function marker({ atMs, kind, text }, x) {
  const y = kind === "leader" ? 45 : 30;
  return svg(
    "g",
    { class: kind },
    svg("title", {}, `${clock(atMs)} ${text}`),
    svg("path", { class: "rule", d: `M${x(atMs)} ${y + 3}V${TOP + LANES.length * LANE - 6}` }),
    svg("text", { x: x(atMs), y, "text-anchor": "middle" }, SHAPES[kind]),
  );
}

export function showTimeline(nowMs) {
  const width = byId("chart").clientWidth;
  const lengthMs = Math.min(
    KEPT_MS,
    30e3 * Math.max(1, Math.ceil((nowMs - (history.samples[0]?.atMs ?? nowMs)) / 30e3)),
  );
  const x = (atMs) => Math.max(MARGIN, width - MARGIN - ((nowMs - atMs) / lengthMs) * (width - 2 * MARGIN)).toFixed(1);
  const all = events();
  const tick = (share, anchor) =>
    svg(
      "text",
      { x: x(nowMs - share * lengthMs), y: TOP + LANES.length * LANE + 10, "text-anchor": anchor },
      clock(nowMs - share * lengthMs),
    );
  const key = (kind, name) => svg("tspan", {}, svg("tspan", { class: kind }, SHAPES[kind]), ` ${name}\u2003`);
  show(
    "chart",
    svg("text", { x: MARGIN, y: 11 }, key("fault", "fault"), key("repair", "repair"), key("leader", "leader change")),
    tick(1, "start"),
    tick(0.5, "middle"),
    tick(0, "end"),
    all.filter((event) => nowMs - event.atMs < lengthMs).map((event) => marker(event, x)),
    LANES.map((one, place) => lane(one, place, history.samples, x, width)),
  );
  const day = (atMs) => (nowMs - atMs > 43200e3 ? `${new Date(atMs).toLocaleDateString("en-CA")} ` : "");
  show(
    "events",
    all
      .reverse()
      .map(({ atMs, kind, text }) =>
        html(
          "li",
          {},
          html("time", {}, day(atMs) + clock(atMs)),
          html("span", { class: kind, "aria-hidden": true }, SHAPES[kind]),
          html("span", {}, text),
        ),
      ),
  );
}
