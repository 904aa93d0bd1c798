// Elements and words. Strings become text nodes, so nothing that a sender wrote is ever parsed as markup.

export const MINUTE = 60_000;
export const DAY = 24 * 60 * MINUTE;

export const byId = (id) => document.getElementById(id);

export function element(tag, className, ...children) {
  const made = document.createElement(tag);
  if (className) made.className = className;
  made.append(...children.filter(Boolean));
  return made;
}

/** Leaves equal text alone: screen readers announce each change of an alert. */
export function setText(target, text) {
  if (target.textContent !== text) target.textContent = text;
}

export const joined = (...parts) => parts.filter(Boolean).join(" · ");

/** The first sentence of a notice or an explanation is its short form. */
export const titleOf = (text = "") => text.split(".")[0];

export const nameOf = (patient) =>
  patient.name || [patient.lastName, patient.firstName].filter(Boolean).join(", ") || "No name";

export const recordOf = (patient) => patient.recordNumber ?? patient.mrn;

/** Letters that Unicode does not take apart into a plain letter and an accent. */
const PLAIN = { ß: "ss", ø: "o", ł: "l", đ: "d", ð: "d", þ: "th", æ: "ae", œ: "oe", ı: "i", ħ: "h", ŧ: "t", ς: "σ", "’": "'" };

/** For searching: without case and accents. */
export const folded = (text) =>
  text.normalize("NFKD").replace(/\p{M}/gu, "").toLowerCase().replace(/[^ -~]/g, (letter) => PLAIN[letter] ?? letter);

/** The site's zone. Without one, the browser's counts. */
let timeZone;
const formatters = new Map();

/** Returns the zone in use: an old browser may not know the site's. */
export function useZone(name) {
  formatters.clear();
  try {
    timeZone = name && new Intl.DateTimeFormat("en", { timeZone: name }).resolvedOptions().timeZone;
  } catch {
    timeZone = undefined;
  }
  return timeZone ?? new Intl.DateTimeFormat().resolvedOptions().timeZone;
}

/** Swedish writes times as ISO 8601 does. */
const isoClock = format({ dateStyle: "short", timeStyle: "medium" }, "sv-SE");

/** A day without a time is the same day in every zone. */
export function noonOf(day) {
  const noon = day ? Date.parse(`${day}T12:00Z`) : NaN;
  return noon - (Date.parse(`${isoClock(noon).replace(" ", "T")}Z`) - noon);
}

/** At a site with a zone, a time without an offset is in UTC, as in SQL and FHIR. */
export function instantOf(text) {
  if (/^\d{4}-\d\d-\d\d$/.test(text)) return noonOf(text);
  return Date.parse(timeZone && /[T ][\d:.]+$/.test(text) ? `${text}Z` : text);
}

export function duration(ms) {
  if (!(ms >= 0)) return "–";
  const minutes = Math.floor(ms / MINUTE);
  if (minutes < 1) return "< 1 min";
  if (minutes < 60) return `${minutes} min`;
  if (minutes < 600) return `${Math.floor(minutes / 60)} h ${String(minutes % 60).padStart(2, "0")}`;
  return ms < 2 * DAY ? `${Math.floor(minutes / 60)} h` : `${Math.floor(ms / DAY)} days`;
}

function format(options, locale) {
  return (ms) => {
    if (!formatters.has(options)) {
      formatters.set(options, new Intl.DateTimeFormat(locale, { hourCycle: "h23", timeZone, ...options }));
    }
    return Number.isFinite(ms) ? formatters.get(options).format(ms) : "–";
  };
}

export const clock = format({ timeStyle: "short" });
export const exactClock = format({ timeStyle: "medium" });
export const shortDate = format({ month: "short", day: "numeric" });
export const monthAndYear = format({ month: "short", year: "numeric" });
export const fullDate = format({ dateStyle: "medium" });
export const longDate = format({ dateStyle: "full" });
