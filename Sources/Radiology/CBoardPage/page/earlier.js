// The search among all patients of the mirror, including those who have left the board.

import { call } from "./server.js";
import { byId, element, fullDate, instantOf, joined, nameOf, recordOf, setText } from "./text.js";
import { openTimeline } from "./timeline.js";

const ORDERS_SHOWN = 5;
let latest;

function orderLine(order) {
  const status = order.heldAt ? "on hold" : order.orderStatus?.toLowerCase().replace("_", " ");
  const what = order.procedureDescription ?? order.procedureCode;
  const line = element("span", "foot",
    element("span", "place", joined(fullDate(instantOf(order.createdAt)), what, order.accessionNumber)),
    element("span", "badge", status));
  line.dataset.list = order.orderStatus;
  return line;
}

function card(patient, text) {
  const isWanted = (order) => [order.accessionNumber, order.orderId].some((number) => number?.toLowerCase() === text);
  const shown = patient.orders.filter((order, place) => place < ORDERS_SHOWN || isWanted(order));
  const facts = joined(recordOf(patient), `born ${patient.dateOfBirth}`, patient.mergedInto && "merged into another record");
  const button = element("button", "match", element("strong", "", nameOf(patient)), element("span", "", facts),
    ...shown.map(orderLine), shown.length < patient.orders.length && element("span", "foot", "The timeline has more orders."));
  button.addEventListener("click", () => openTimeline(patient));
  return button;
}

function summary({ patients: { length }, more }) {
  if (more) return `The first ${length} patients. Add a first name or a date of birth.`;
  return ["No patient matches.", "1 patient"][length] ?? `${length} patients`;
}

async function search() {
  const text = byId("wanted").value.trim();
  const request = (latest = text && call("search", { text }).catch((error) => error));
  byId("matches").replaceChildren();
  setText(byId("outcome"), text && "Searching");
  const found = await request;
  if (!found || request !== latest) return;
  setText(byId("outcome"), found.patients ? summary(found) : found.message);
  byId("matches").replaceChildren(...(found.patients ?? []).map((patient) => card(patient, text.toLowerCase())));
}

export function openEarlier() {
  byId("wanted").value = byId("search").value;
  byId("earlier").showModal();
  search();
}

byId("find").addEventListener("click", openEarlier);
byId("leave").addEventListener("click", () => byId("earlier").close());
byId("earlier").addEventListener("submit", (event) => {
  event.preventDefault();
  search();
});
