// A chart's doubts, on cards and in the timeline.

import { element, instantOf, joined, titleOf } from "./text.js";

export const commandsOf = ({ commands = [] }) =>
  commands.map(({ command, purpose }) => element("span", "command", element("code", "", command), purpose));

export const examinationOf = (doubt) => joined(doubt.procedureDescription ?? doubt.procedureCode, doubt.accessionNumber);

export const cardDoubts = ({ doubts = [] }) =>
  doubts.map(({ title, isOfBill }) => element("span", isOfBill ? "alert doubt bill" : "alert doubt", title));

/** The open clinical ones, because their events may be far down. */
export const chartDoubts = ({ doubts = [] }) =>
  doubts.filter(({ settledAt, isOfBill }) => !settledAt && !isOfBill)
    .map((doubt) => element("p", "alert doubt", joined(titleOf(doubt.explanation), examinationOf(doubt))));

export function doubtEvents({ doubts = [] }) {
  return doubts.flatMap((doubt) => {
    const { explanation, doubtDetail, createdAt, settledAt, settledBy } = doubt;
    const event = (title, list, at, ...parts) => ({ title, list, at: instantOf(at), subject: examinationOf(doubt), parts });
    const texts = [element("div", "", explanation), doubtDetail && element("blockquote", "", doubtDetail)];
    if (!settledAt) return [event("Open doubt", "DOUBT", createdAt, ...texts, ...commandsOf(doubt))];
    const end = settledBy ? `Doubt settled by ${settledBy}` : "Doubt ended by itself";
    return [event("Former doubt", "", createdAt, ...texts), event(end, "", settledAt, element("div", "", titleOf(explanation)))];
  });
}
