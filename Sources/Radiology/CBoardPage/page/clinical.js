// A patient's allergies, diagnoses and death, and an order's precautions, on cards and at the top of the chart.

import { clock, element, fullDate, instantOf, joined } from "./text.js";

const ENDINGS = { INACTIVE: "inactive", REMOVED: "deleted" };

/** The sender may have given only a year, a month or a day. */
const dateOf = (text = "") => (text.length < 10 ? text : fullDate(instantOf(text)));

const isActive = ({ status = "ACTIVE" }) => status === "ACTIVE";

export const diagnosisText = ({ name, code }) => (code ? `${name} (${code})` : name);

export function cardAlerts({ death, allergies = [], moreAllergies, lacksAllergies }) {
  const names = allergies.map(({ name }) => name).join(", ") + (moreAllergies ? ` and ${moreAllergies} more` : "");
  return [
    death && element("span", "alert death", "Deceased"),
    names && element("span", "alert allergy", "Allergy: ", element("bdi", "", names)),
    lacksAllergies && element("span", "alert lacking", "Allergies sent but not stored"),
  ].filter(Boolean);
}

export function orderAlerts({ laterality, isPregnant, medicalAlerts, patientState }) {
  const notes = [medicalAlerts, patientState].filter(Boolean);
  return [
    laterality && element("bdi", "alert side", laterality),
    isPregnant && element("span", "alert precaution", "Pregnant"),
    ...notes.map((note) => element("span", "alert precaution", "Alert: ", element("bdi", "", note))),
  ].filter(Boolean);
}

const line = (kind, name, ...details) => element("li", kind, element("bdi", "", name), element("p", "", joined(...details)));

function allergyLine(allergy) {
  const { name, status, severity, reactions, certainty, onset, sources } = allergy;
  const ending = ENDINGS[status];
  return line(ending ? "ended" : "", name, ending, severity?.toLowerCase(), reactions, certainty?.toLowerCase(),
    onset && `since ${dateOf(onset)}`, sources && `from ${sources}`);
}

function diagnosisLine(diagnosis) {
  const { kind, onset, firstAt, sources } = diagnosis;
  return line("", diagnosisText(diagnosis), kind?.toLowerCase(), dateOf(onset ?? firstAt), sources && `from ${sources}`);
}

const section = (kind, title, lines) =>
  lines.length > 0 && element("section", kind, element("h3", "", title), element("ul", "", ...lines));

export function chartAlerts({ death, allergies = [], diagnoses = [], lacksAllergies }) {
  const active = allergies.filter(isActive);
  const time = joined(dateOf(death?.diedAt), death?.diedAt?.length > 10 && clock(instantOf(death.diedAt)));
  return [
    death && element("p", "alert death", joined("Deceased", time, death.source && `from ${death.source}`)),
    lacksAllergies && element("p", "alert lacking", "Some allergies were sent but not stored. Read them in the sending system."),
    section(active.length ? "allergies present" : "allergies", "Allergies",
      [...active, ...allergies.filter((allergy) => !isActive(allergy))].map(allergyLine)),
    section("diagnoses", "Diagnoses", diagnoses.map(diagnosisLine)),
  ].filter(Boolean);
}
