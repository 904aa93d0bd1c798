// A report's current text, and on request the messages that it was made from.

import { clock, element, instantOf, joined, longDate } from "./text.js";

export const quote = (title, text, kind = "") =>
  text && element("section", `passage ${kind}`, element("h4", "", title), element("blockquote", "", text));

/** The findings begin with the background and end with the addenda. Each length counts a line break. */
function split({ findingsText = "", backgroundBytes = 0, addendumBytes = 0 }) {
  const bytes = new TextEncoder().encode(`\n${findingsText}\n`);
  const last = bytes.length - 1;
  const end = bytes[last - addendumBytes] === 10 ? last - addendumBytes : last;
  const start = bytes[backgroundBytes] === 10 && backgroundBytes <= end ? Number(backgroundBytes) : 0;
  const parts = [bytes.slice(1, start), bytes.slice(start + 1, end), bytes.slice(end + 1, last)];
  return parts.map((part) => new TextDecoder().decode(part));
}

function noticesOf(report, order) {
  const isOther = report.reportedCode && order.procedureCode && report.reportedCode !== order.procedureCode;
  return [
    ...(report.reportNotice?.split("\n") ?? [!report.findingsText && !report.impressionText && "No text is stored."]),
    isOther && `The report names another procedure: ${report.reportedProcedure ?? report.reportedCode}`,
  ].filter(Boolean);
}

function past({ versionStatus = "", statusAt, source, findingsText, impressionText }) {
  const at = instantOf(statusAt);
  const text = [findingsText, impressionText && `Impression: ${impressionText}`].filter(Boolean).join("\n");
  return quote(joined(versionStatus.toLowerCase(), `${longDate(at)}, ${clock(at)}`, source), text || "No text", "past");
}

/** An addendum comes first, since it may overturn the rest. */
export function reportParts(report, order, versions) {
  const [background, findings, addenda] = split(report);
  const own = versions.filter(({ versionOf }) => versionOf === report.reportId).reverse();
  const { hasOlderImpression, impressionText, versionCount } = report;
  return [
    ...noticesOf(report, order).map((notice) => element("div", "caution", notice)),
    quote("Addendum", addenda, "addendum"),
    !hasOlderImpression && quote(addenda ? "Impression (see the addendum)" : "Impression", impressionText),
    quote("Background", background),
    quote("Findings", findings),
    hasOlderImpression && quote("Impression before the correction", impressionText, "past"),
    quote("Radiologist", report.radiologistName),
    versionCount > 1 && element("button", "versions", own.length ? "Hide versions" : `Show ${versionCount} versions`),
    versionCount > 1 && own.length && element("div", "history",
      element("div", "caution", "As they were sent. Only the text above is current."), ...own.map(past)),
  ];
}
