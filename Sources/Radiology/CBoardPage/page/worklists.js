// The columns of cards. A card keeps its element for as long as it is shown, and so keeps the focus.

import { cardAlerts, orderAlerts } from "./clinical.js";
import { cardDoubts } from "./doubts.js";
import { LISTS } from "./orders.js";
import { imagesOf } from "./studies.js";
import { byId, clock, DAY, duration, element, joined, monthAndYear, nameOf, recordOf, setText, shortDate, titleOf } from "./text.js";

const CARDS_PER_PAGE = 30;
const WALL_TURN_MS = 10_000;

function timeOf(order, now) {
  if (order.list.id === "SCHEDULED" && !order.scheduledDatetime) return "No time";
  if (order.list.id !== "SCHEDULED" && !order.list.isFinished && order.since <= now) return duration(now - order.since);
  const distance = Math.abs(order.since - now);
  if (distance < DAY / 2 && !(order.list.id === "SCHEDULED" && order.scheduledDate)) return clock(order.since);
  return distance < 182 * DAY ? shortDate(order.since) : monthAndYear(order.since);
}

function badgesOf(order) {
  return [
    order.urgency === 2 && element("span", "badge stat", "STAT"),
    order.urgency === 1 && element("span", "badge urgent", "Urgent"),
    order.reportStatus === "PRELIMINARY" && element("span", "badge desk", "Preliminary"),
    order.reportStatus === "AMENDED" && element("span", "badge desk", "Amended"),
  ];
}

function fill(card, order) {
  card.time = element("span", "time");
  card.replaceChildren(
    element("span", "modality", order.modality ?? "–"),
    element("bdi", "name", nameOf(order.patient)),
    element("bdi", "procedure desk", order.procedureDescription ?? order.procedureCode),
    element("span", "foot", ...badgesOf(order),
      element("span", "where", recordOf(order.patient) && element("bdi", "record", recordOf(order.patient)),
        order.location && element("bdi", "place", order.location), card.time)),
  );
  card.append(...cardDoubts(order), ...orderAlerts(order), ...cardAlerts(order.patient));
  if (order.images) card.append(imagesOf(order.patient.id, order.images));
  // The Tab key reaches the same links in the timeline.
  for (const link of card.querySelectorAll("a")) link.tabIndex = -1;
  const stops = joined(order.heldAt && "On hold", order.encounterStatus === "CANCELLED" && "Admission cancelled");
  if (stops) card.append(element("span", "badge undone", stops));
  if (order.images?.hasDoseAlert) card.append(element("span", "badge undone", "High dose"));
  for (const notice of order.reportNotice?.split("\n").map(titleOf) ?? []) {
    if (!order.doubts?.some(({ title }) => title === notice)) card.append(element("span", "badge undone", notice));
  }
  card.classList.toggle("doubted", Boolean(order.isDoubted));
  card.title = joined(nameOf(order.patient), recordOf(order.patient), order.procedureDescription, order.location);
  card.order = order;
}

/** Moves only the elements that are out of place. */
function arrange(parent, wanted) {
  for (const child of [...parent.children]) if (!wanted.includes(child)) child.remove();
  wanted.forEach((child, place) => {
    if (parent.children[place] !== child) parent.insertBefore(child, parent.children[place] ?? null);
  });
}

export class Worklists {
  #cards = new Map();
  #columns;
  #isWall;
  #current;

  constructor({ isWall, open, redraw }) {
    this.#isWall = isWall;
    this.#columns = LISTS.map((list) => this.#column(list, redraw));
    const root = byId("worklists");
    root.replaceChildren(...this.#columns.map(({ section }) => section));
    if (isWall) return;
    root.addEventListener("click", ({ target }) => {
      const card = target.closest(".card");
      if (card && !target.closest("a")) open(card.order.patient);
    });
    root.addEventListener("focusin", ({ target }) => target.order && this.#makeCurrent(target));
  }

  #column(list, redraw) {
    const count = element("span", "count");
    const body = element("div", "cards");
    const more = element(this.#isWall ? "p" : "button", "more");
    const section = element("section", "list", element("h2", "", list.title, count), body, more);
    const column = { list, section, count, body, more, limit: CARDS_PER_PAGE };
    section.id = list.id;
    section.setAttribute("aria-label", list.title);
    body.tabIndex = -1;
    more.addEventListener("click", () => {
      column.limit += CARDS_PER_PAGE;
      redraw();
    });
    return column;
  }

  draw(orders, now, showsCancelled) {
    const hadFocus = document.activeElement === this.#current;
    for (const column of this.#columns) {
      const { list, section } = column;
      section.hidden = list.id === "CANCELLED" && !showsCancelled;
      const all = section.hidden ? [] : orders.filter((order) => order.list === list).sort(list.compare);
      const shown = this.#isWall ? this.#wallPage(column, all, now) : this.#deskPage(column, all);
      setText(column.count, String(all.length));
      arrange(column.body, shown.map((order) => this.#card(order, now)));
    }
    for (const [key, card] of this.#cards) if (!card.isConnected) this.#cards.delete(key);
    if (!this.#isWall && !this.#current?.isConnected) this.#makeCurrent(document.querySelector(".card"));
    if (hadFocus && document.activeElement !== this.#current) this.focus();
  }

  #deskPage(column, all) {
    column.more.hidden = all.length <= column.limit;
    setText(column.more, `${all.length - column.limit} more`);
    return all.filter((order, place) => place < column.limit || order.key === this.#current?.order.key);
  }

  /** Nobody scrolls a wall, so a long list of open orders turns pages. Its most urgent cards stay. */
  #wallPage({ list, body, more }, all, now) {
    const rows = getComputedStyle(body).gridTemplateRows.split(" ").length;
    const staying = Math.floor(rows / 2);
    const turning = rows - staying;
    const pages = list.isFinished ? 1 : Math.max(1, Math.ceil((all.length - staying) / turning));
    const page = Math.floor(now / WALL_TURN_MS) % pages;
    setText(more, pages > 1 ? `Page ${page + 1} of ${pages}` : "");
    return [...all.slice(0, staying), ...all.slice(staying + page * turning, rows + page * turning)];
  }

  #card(order, now) {
    if (!this.#cards.has(order.key)) {
      this.#cards.set(order.key, Object.assign(element(this.#isWall ? "div" : "button", "card"), { tabIndex: -1 }));
    }
    const card = this.#cards.get(order.key);
    if (card.order !== order) fill(card, order);
    card.classList.toggle("fresh", order.freshUntil > now);
    setText(card.time, timeOf(order, now));
    return card;
  }

  /** All cards together are one stop of the Tab key. */
  #makeCurrent(card) {
    if (this.#current) this.#current.tabIndex = -1;
    this.#current = card;
    if (card) card.tabIndex = 0;
  }

  focus() {
    this.#current?.focus();
  }

  move(right, down) {
    if (document.activeElement !== this.#current) return this.focus();
    const grid = this.#columns.map(({ body }) => [...body.children]).filter((cards) => cards.length);
    const column = grid.findIndex((cards) => cards.includes(this.#current));
    const cards = grid[column + right] ?? grid[column];
    cards[Math.max(0, Math.min(cards.length - 1, grid[column].indexOf(this.#current) + down))].focus();
  }
}
