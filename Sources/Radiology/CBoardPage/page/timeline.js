// One patient's events, newest first.

import { chartAlerts, diagnosisText } from "./clinical.js";
import { documentEvents } from "./documents.js";
import { chartDoubts, doubtEvents } from "./doubts.js";
import { quote, reportParts } from "./report.js";
import { call, pause } from "./server.js";
import { studyEvents } from "./studies.js";
import { byId, clock, element, instantOf, joined, longDate, nameOf, noonOf, recordOf, setText } from "./text.js";

/** By the kind of item and its status: the title, and the list whose colour it takes. */
const STEPS = new Map([
  ["ENCOUNTER PLANNED", ["Pre-admitted"]],
  ["ENCOUNTER OPEN", ["Admitted"]],
  ["ENCOUNTER FINISHED", ["Discharged"]],
  ["ENCOUNTER CANCELLED", ["Admission cancelled", "CANCELLED"]],
  ["ORDER PENDING", ["Ordered", "PENDING"]],
  ["ORDER SCHEDULED", ["Scheduled", "SCHEDULED"]],
  ["ORDER IN_PROGRESS", ["Examination started", "IN_PROGRESS"]],
  ["ORDER COMPLETED", ["Examination completed", "COMPLETED"]],
  ["ORDER CANCELLED", ["Order cancelled", "CANCELLED"]],
  ["REPORT DRAFT", ["Draft report", "COMPLETED"]],
  ["REPORT PRELIMINARY", ["Preliminary report", "COMPLETED"]],
  ["REPORT FINAL", ["Final report", "REPORTED"]],
  ["REPORT AMENDED", ["Amended report", "REPORTED"]],
]);

/** These entries of the ledger happen at once, and have no steps. */
const ENTRIES = { PAYMENT: "Payment", ADJUSTMENT: "Adjustment" };

const dialog = byId("timeline");
let patientId;
let showsVersions = false;
let isStale = false;
let isLoading = false;

/** Writers other than the gateway keep no history. Their items tell only the first and the present status. */
function stepsOf(item) {
  const status = item.orderStatus ?? item.encounterStatus ?? item.reportStatus ?? item.paymentStatus;
  const first = item.orderStatus || item.paymentStatus ? [{ status: "PENDING", at: item.createdAt }] : [];
  const steps = item.steps.length ? item.steps : first;
  const began = item.encounterStatus === "OPEN" ? item.startedAt : undefined;
  return steps.at(-1)?.status === status ? steps : [...steps, { status, at: began ?? item.updatedAt }];
}

/** Holds and notes are no steps of an order. */
function remarksOf({ heldAt, notes, procedureDescription, procedureCode }) {
  const remark = (title, list, at, ...parts) =>
    ({ title, list, at: instantOf(at), subject: procedureDescription ?? procedureCode, parts });
  return [
    ...notes.map(({ at, text }) => remark("Note", "", at, element("blockquote", "", text))),
    ...(heldAt ? [remark("On hold", "CANCELLED", heldAt)] : []),
  ];
}

function eventsOf(item, orders, versions) {
  const kind = item.SK.split("#")[0];
  const order = orders.get(item.orderId) ?? item;
  if (item.entryKind in ENTRIES) {
    const subject = joined(order.procedureDescription ?? order.procedureCode, order.laterality);
    return [{ title: ENTRIES[item.entryKind], list: "", subject, parts: [], at: instantOf(item.createdAt) }];
  }
  const noun = kind === "BILLING" ? (item.isCredit ? "credit" : "charge") : kind;
  const isFurtherCharge = kind === "BILLING" && item.procedureCode !== order.procedureCode;
  const name = joined(order.procedureDescription ?? order.procedureCode, order.laterality, item.department, isFurtherCharge && item.procedureCode,
    item.modifiers && `modifier ${item.modifiers}`);
  return stepsOf(item).map(({ status = "", at, source }, place, steps) => {
    const [title, list = ""] = STEPS.get(`${kind} ${status}`) ?? [`${noun} ${status}`.toLowerCase(), item.isCredit ? "CANCELLED" : ""];
    const isLast = place === steps.length - 1;
    // A transfer is no step, so the location may be newer than any of them.
    const subject = joined(name, isLast && item.location && `last location ${item.location}`);
    const isReport = isLast && kind === "REPORT";
    const indication = [item.clinicalIndication, ...(item.reasons ?? []).map(diagnosisText)].filter(Boolean).join("\n");
    const alerts = joined(item.medicalAlerts !== item.clinicalIndication && item.medicalAlerts, item.patientState);
    const parts = isReport ? reportParts(item, order, versions) : [!place && quote("Indication", indication), !place && quote("Alerts", alerts)];
    const day = status === "COMPLETED" && noonOf(item.completedDate);
    const time = day || instantOf((isReport && item.amendedAt) || at);
    return { title, list, subject, source, parts, at: time, hasNoClock: Boolean(day) };
  });
}

function row(event, before) {
  const entry = element("li", "event", element("time", "", !event.hasNoClock && clock(event.at)), element("div", "",
    element("h3", "", event.title),
    element("p", "", joined(event.subject, event.source && `from ${event.source}`)),
    ...event.parts));
  entry.dataset.list = event.list;
  const day = longDate(event.at);
  return day === longDate(before?.at) ? [entry] : [element("li", "day", day), entry];
}

function draw(patient) {
  const items = patient.items ?? [];
  const orders = new Map(items.filter((item) => item.orderStatus && item.orderId).map((item) => [item.orderId, item]));
  const events = items.flatMap((item) => [...eventsOf(item, orders, patient.versions), ...remarksOf(item)])
    .concat(documentEvents(patient, orders), studyEvents(patient, orders), doubtEvents(patient))
    .sort((one, other) => one.at - other.at).reverse();
  // After a merge, this is the survivor's id.
  patientId = patient.id;
  setText(byId("patient"), nameOf(patient));
  setText(byId("facts"), joined(recordOf(patient), patient.dateOfBirth && `born ${patient.dateOfBirth}`));
  byId("clinical").replaceChildren(...chartDoubts(patient), ...chartAlerts(patient));
  const buttons = () => [...dialog.querySelectorAll(".versions, .document")];
  const focused = buttons().indexOf(document.activeElement);
  byId("events").replaceChildren(...events.flatMap((event, place) => row(event, events[place - 1])));
  if (patient.notStored) byId("events").prepend(element("li", "caution", `Sent but not stored here: ${patient.notStored}.`));
  if (patient.partial) byId("events").prepend(element("li", "caution", "This chart is too long. Entries may be missing."));
  buttons()[focused]?.focus({ preventScroll: true });
}

/** One request at a time, until what is shown is current. */
async function load() {
  isStale = true;
  if (isLoading) return;
  isLoading = true;
  while (isStale && dialog.open) {
    isStale = false;
    const id = patientId;
    const patient = await call("timeline", { id, versions: showsVersions }).catch(() => null);
    byId("trouble").hidden = Boolean(patient);
    if (!patient) {
      isStale = true;
      await pause(1000);
    } else if (id === patientId) {
      draw(patient);
    }
  }
  isLoading = false;
}

export function openTimeline(patient) {
  showsVersions = false;
  draw(patient);
  dialog.showModal();
  load();
}

export function refreshTimeline(changedIds) {
  if (changedIds.includes(patientId)) load();
}

byId("close").addEventListener("click", () => dialog.close());
dialog.addEventListener("click", (event) => {
  if (event.target.matches(".versions")) {
    showsVersions = !showsVersions;
    load();
  }
  if (event.target === dialog && event.clientX < dialog.getBoundingClientRect().left) dialog.close();
});
