// A patient's documents, as events of the timeline.

import { post } from "./server.js";
import { byId, element, instantOf, joined, MINUTE } from "./text.js";

const KINDS = new Map([["REPORT", "Report as PDF"], ["ATTACHMENT", "Attachment"], ["CONSENT", "Consent form"]]);

/** Kept over redraws, so that a change of the chart does not remove an answer. */
const troubles = new Map();
byId("timeline").addEventListener("close", () => troubles.clear());

async function download(id, key, name, trouble) {
  trouble.textContent = "";
  try {
    const file = await (await post("document", { id, document: key })).blob();
    const href = URL.createObjectURL(file);
    const ending = file.type.split("/")[1].replace("octet-stream", "bin");
    Object.assign(element("a"), { href, download: `${name}.${ending}` }).click();
    setTimeout(() => URL.revokeObjectURL(href), MINUTE);
  } catch (error) {
    trouble.textContent = error.message;
  }
}

export function documentEvents({ id, documents = [] }, orders) {
  return documents.map(({ SK, documentKind, documentStatus, title, orderId, createdAt, mayBeOutdated, isSentReport, version }) => {
    const trouble = troubles.get(SK) ?? Object.assign(element("div", "caution"), { role: "alert" });
    troubles.set(SK, trouble);
    const link = element("button", "document", `Download: ${title ?? "document"}`);
    const order = orders.get(orderId) ?? {};
    const words = [isSentReport ? "report" : documentKind ?? "document", version && `v${version}`, mayBeOutdated ? "may-be-outdated" : documentStatus];
    const name = [order.accessionNumber, ...words.map((word) => word?.toLowerCase())].filter(Boolean).join("-");
    link.addEventListener("click", () => download(id, SK, name, trouble));
    const caution = joined(documentStatus !== "CURRENT" && documentStatus?.toLowerCase(), mayBeOutdated && "may be outdated");
    return {
      title: isSentReport ? "Report as sent" : KINDS.get(documentKind) ?? "Document", list: "", at: instantOf(createdAt),
      subject: joined(order.procedureDescription ?? order.procedureCode, order.accessionNumber),
      parts: [caution && element("div", "caution", caution), link, trouble],
    };
  });
}
