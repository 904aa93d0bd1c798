// Which list an order is on, in what place, and how long its steps took. Missing times are NaN.

import { folded, instantOf, joined, nameOf, noonOf, recordOf } from "./text.js";

const URGENCIES = ["URGENT", "STAT"];
const byUrgency = (one, other) => other.urgency - one.urgency || one.since - other.since;
const earliestFirst = (one, other) => one.since - other.since;
const newestFirst = (one, other) => other.since - one.since;

/** `time` names the time that a card shows and is sorted by. */
export const LISTS = [
  { id: "PENDING", title: "Ordered", time: "ordered", compare: byUrgency },
  { id: "SCHEDULED", title: "Scheduled", time: "scheduled", compare: earliestFirst },
  { id: "IN_PROGRESS", title: "In progress", time: "started", compare: byUrgency },
  { id: "COMPLETED", title: "To read", time: "completed", compare: byUrgency },
  { id: "REPORTED", title: "Reported", time: "reported", compare: newestFirst, isFinished: true },
  { id: "CANCELLED", title: "Cancelled", time: "cancelled", compare: newestFirst, isFinished: true },
];

const SPANS = [
  { title: "Order to start", from: "ordered", to: "started" },
  { title: "Examination", from: "started", to: "completed" },
  { title: "Images to report", from: "completed", to: "reported" },
  { title: "Order to report", from: "ordered", to: "reported" },
];

function timesOf(order) {
  return {
    ordered: instantOf(order.createdAt),
    scheduled: noonOf(order.scheduledDate) || instantOf(order.scheduledDatetime),
    started: instantOf(order.startedAt),
    completed: instantOf(order.completedAt),
    reported: instantOf(order.finalizedAt),
    cancelled: instantOf(order.cancelledAt),
  };
}

export function ordersOf(patient) {
  return patient.orders.flatMap((order) => {
    const isSigned = ["FINAL", "AMENDED"].includes(order.reportStatus) && !order.isWithdrawn;
    const isReported = order.orderStatus === "COMPLETED" && isSigned;
    const list = LISTS.find(({ id }) => id === (isReported ? "REPORTED" : order.orderStatus));
    if (!list) return [];
    const times = timesOf(order);
    const changed = instantOf(order.updatedAt);
    const since = times[list.time] || changed;
    return {
      ...order, patient, list, times, since,
      key: JSON.stringify([patient.id, order.SK]),
      touched: Math.max(since, changed || since),
      urgency: URGENCIES.indexOf(order.priority?.toUpperCase()) + 1,
      words: folded(joined(nameOf(patient), recordOf(patient), order.accessionNumber)),
    };
  });
}

/** Of the steps that ended after `horizon`. Percentiles are by nearest rank. */
export function turnaround(orders, horizon) {
  return SPANS.map(({ title, from, to }) => {
    const ended = orders.filter(({ times }) => times[to] >= horizon && times[to] >= times[from]);
    const spans = Float64Array.from(ended, ({ times }) => times[to] - times[from]).sort();
    const percentile = (percent) => spans[Math.ceil((spans.length * percent) / 100) - 1];
    return { title, count: spans.length, median: percentile(50), p90: percentile(90) };
  });
}
