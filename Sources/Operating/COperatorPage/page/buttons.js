// The buttons of a cluster on this machine. Each sends the words of one or more `gantry cluster` commands.
import { linked } from "./history.js";
import { html, show } from "./text.js";

function button(text, label, ...orders) {
  return html(
    "button",
    { type: "button", "aria-label": label, title: label, "data-orders": JSON.stringify(orders) },
    text,
  );
}

export function processButtons({ name, role, state, region }, { processes, status, offersFaults }) {
  const others = linked(processes, region)
    .filter((other) => other !== name)
    .join(",");
  const hasLinks = ["node", "coordinator"].includes(role);
  const isSlowed = status.faults.disks.some((disk) => disk.name === name);
  const buttons = [
    state === "down"
      ? button("Start", `Start ${name}`, ["start", name])
      : offersFaults && button("Kill", `Kill ${name}`, ["kill", name]),
  ];
  if (state === "paused") buttons.push(button("Resume", `Resume ${name}`, ["resume", name]));
  if (offersFaults && state === "up" && hasLinks) {
    buttons.push(
      button("Pause", `Pause ${name}`, ["pause", name]),
      button("Cut", `Cut ${name} off`, ["partition", name, others]),
      button("Slow links", `Slow links of ${name} by 100 ms`, ["delay", name, others]),
    );
  }
  if (offersFaults && state === "up" && role === "node" && !isSlowed) {
    buttons.push(button("Slow disk", `Slow disk of ${name} by 100 ms`, ["slow-disk", name]));
  }
  return html("span", { class: "buttons" }, buttons);
}

export function showControls({ folder, regions, offersFaults, status: { faults } }) {
  const repairs = [
    ...faults.disks.map((disk) => ["whole-disk", disk.name]),
    ...faults.clocks.map((clock) => ["right-clock", clock.name]),
    ["heal"],
  ];
  show(
    "controls",
    folder &&
      html(
        "span",
        { class: "buttons" },
        button("Heal links, disks and clocks", "Heal links, disks and clocks", ...repairs),
        offersFaults && regions.length > 1 && [
          button("Cut regions apart", "Cut regions apart", ["partition", ...regions]),
          button("Slow links between regions", "Slow links between regions by 100 ms", ["delay", ...regions]),
        ],
      ),
    folder &&
      !offersFaults &&
      html(
        "p",
        { class: "note" },
        "This cluster is protected, so the page offers no faults. For a page that does, run ",
        html("code", {}, `gantry cluster page --fault-buttons --data ${folder}`),
      ),
  );
}

/** The label of the button whose command has not ended. */
let running = null;
/** The labels of the buttons that were pressed meanwhile. */
const skipped = new Set();

function tell(outcome) {
  const rest = ` (Not sent, because one command runs at a time: ${[...skipped].join(", ")})`;
  show("outcome", skipped.size ? outcome + rest : outcome);
}

async function send(orders) {
  try {
    for (const words of orders) {
      const response = await fetch("act", {
        method: "POST",
        body: JSON.stringify(words),
        referrerPolicy: "same-origin",
      });
      tell(`${response.ok ? "Done" : "Failed"}: ${await response.text()}`);
      if (!response.ok) return;
    }
  } catch {
    tell("The page's server did not answer. The command may or may not have run.");
  }
}

addEventListener("click", async ({ target }) => {
  const { orders, copy } = target.dataset ?? {};
  if (copy) {
    getSelection().selectAllChildren(target.previousSibling);
    navigator.clipboard?.writeText(copy).catch(() => {});
  }
  if (!orders) return;
  if (running) {
    if (target.title !== running) skipped.add(target.title);
    return tell(`${running}…`);
  }
  running = target.title;
  skipped.clear();
  tell(`${running}…`);
  await send(JSON.parse(orders));
  running = null;
});
