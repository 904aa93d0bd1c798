// The list of all doubts: those of charts, kept messages, conflicts of identity, and studies or steps without an order.

import { commandsOf, examinationOf } from "./doubts.js";
import { call, pause } from "./server.js";
import { byId, clock, element, fullDate, instantOf, joined, nameOf, recordOf, setText } from "./text.js";
import { openTimeline } from "./timeline.js";

const PAUSE_MS = 2000;

/** The last answer of each route. */
const lists = { doubts: { doubts: [], count: 0 }, review: { studies: [], messages: [], conflicts: [] } };

const personText = (person) =>
  joined(nameOf(person), recordOf(person), person.assigningAuthority, person.dateOfBirth && `born ${person.dateOfBirth}`);

const line = (text) => text && element("bdi", "", text);

function chartLink(id, profile) {
  const link = element("button", "whose", profile ? personText(profile) : id);
  link.addEventListener("click", () => openTimeline({ ...profile, id }));
  return link;
}

function row({ id, what, since, isOfBill }, ...parts) {
  const at = instantOf(since);
  const foot = element("span", "foot", element("span", "place", `since ${fullDate(at)} ${clock(at)}`), element("code", "", id));
  return { at, isOfBill, item: element("li", isOfBill ? "match bill" : "match", element("strong", "", what), ...parts, foot) };
}

const doubtRow = (doubt) =>
  row({ id: doubt.doubtId, what: doubt.explanation, since: doubt.createdAt, isOfBill: doubt.isOfBill },
    chartLink(doubt.patient.id, doubt.patient), line(examinationOf(doubt)),
    doubt.doubtDetail && element("bdi", "caution", doubt.doubtDetail), ...commandsOf(doubt));

const messageRow = ({ id, receivedAt, sender, event, controlId, fault, commands }) =>
  row({ id, what: "Message refused. Nothing of it is in a chart.", since: receivedAt },
    line(joined(event, sender && `from ${sender}`, controlId)), element("bdi", "caution", fault),
    ...commandsOf({ commands }));

const conflictRow = ({ id, receivedAt, patient, profile, otherPatient, otherProfile, commands }) =>
  row({ id, what: "Two patients share an identifier. If they are one person, merge them with an A40.", since: receivedAt },
    chartLink(patient, profile), chartLink(otherPatient, otherProfile), ...commandsOf({ commands }));

const studyRow = (study) =>
  row({ id: study.studyId, what: study.explanation, since: study.createdAt },
    line(`The scanner says: ${personText(study)}`), line(joined(study.accessionNumber, study.modalities, study.studyDescription)),
    study.doseAlert && element("span", "caution", `High dose: ${study.doseAlert}.`), ...commandsOf(study));

function draw() {
  const { doubts, count } = lists.doubts;
  const { studies, messages, conflicts } = lists.review;
  const others = [...messages.map(messageRow), ...conflicts.map(conflictRow), ...studies.map(studyRow)];
  const items = [...doubts.map(doubtRow), ...others]
    .sort((one, other) => Boolean(one.isOfBill) - Boolean(other.isOfBill) || other.at - one.at).map(({ item }) => item);
  const hasMore = lists.doubts.more || lists.review.more;
  setText(byId("doubted"), `Doubts: ${count + others.length}${hasMore ? "+" : ""}`);
  byId("doubted").hidden = !items.length;
  byId("older").hidden = !hasMore && count === doubts.length;
  // An equal list keeps the command that somebody has selected.
  if (byId("doubts").textContent !== items.map((item) => item.textContent).join("")) byId("doubts").replaceChildren(...items);
}

/** Reads a route whenever `version()` has changed. */
async function follow(route, version) {
  for (let shown; ; await pause(shown ? PAUSE_MS : PAUSE_MS / 4)) {
    const wanted = version();
    const list = wanted !== shown && (await call(route).catch(() => null));
    if (!list) continue;
    lists[route] = list;
    draw();
    shown = wanted;
  }
}

export function followReview(state) {
  follow("doubts", () => state()?.doubtsVersion);
  follow("review", () => state()?.reviewVersion);
}

byId("doubted").addEventListener("click", () => byId("review").showModal());
byId("reviewed").addEventListener("click", () => byId("review").close());
