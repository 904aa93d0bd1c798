// What is wrong, what it means, and the command that helps; the most urgent first.
import { withRegions } from "./history.js";
import { highest, isHotKey, isHotShard, load } from "./reading.js";
import { bytes, capital, count, grouped, list, number, shardNames, span, sum } from "./text.js";

export const SLOW_SYNC_MS = 50;
export const LAG_MS_MAX = 10e3;
export const isNearlyFull = (disk) => disk.freeBytes < 0.1 * disk.sizeBytes;

const finding = (what, means, command) => ({ what, means, command });
const cluster = (reading, words) => `gantry cluster ${words} --data ${reading.folder}`;
const logs = (reading, { name, role }) =>
  reading.folder ? cluster(reading, `logs ${name}`) : `journalctl -u gantry-${role} -n 50   # on the host of ${name}`;

function status(reading, flags = "") {
  if (reading.folder) return cluster(reading, `status${flags}`);
  const region = (node) => (reading.regions.length > 1 ? `${node.region}/` : "");
  const nodes = reading.nodes.filter((node) => node.admin).map((node) => `${region(node)}${node.name}=${node.admin}`);
  return `gantry cluster status${flags} --node ${nodes.join(" ")}   # with TLS, add --certificate and --authority`;
}

function consequence(process, reading) {
  const peers = reading.processes.filter((one) => one.region === process.region && one.role === process.role);
  switch (process.role) {
    case "node":
      if (reading.spare < 0) return "Shards that lack a leader or a majority need it back.";
      return `Every shard still has a leader and a majority, so acknowledged writes are safe.${
        reading.spare ? "" : " One more failure can stop shards."
      }`;
    case "coordinator":
      return peers.some((one) => one.condition === "alive")
        ? "Its clients must use another coordinator."
        : "Clients have no coordinator in its region.";
    case "sink":
    case "postgres":
    case "patroni":
    case "etcd":
      return "The tables are not affected. The mirror in PostgreSQL can fall behind.";
    default:
      return "The tables are not affected.";
  }
}

function* ofProcesses(reading) {
  for (const process of reading.processes.filter((one) => one.role !== "day")) {
    const { name, state, silence } = process;
    const means = consequence(process, reading);
    if (state === "down") yield finding(`${name} is down.`, means, cluster(reading, `start ${name}`));
    else if (state === "paused") yield finding(`${name} is paused.`, means, cluster(reading, `resume ${name}`));
    else if (!process.silentSince) continue;
    else if (!process.admin)
      yield finding(`${name} is a member, but this page cannot ask it.`, "Add its admin port to --node.");
    else {
      const command = reading.folder
        ? logs(reading, process)
        : `systemctl status gantry-${process.role}   # on the host of ${name}`;
      yield finding(
        `${name} does not answer.`,
        `${means}${silence ? ` The attempt ended with: ${silence}` : ""}`,
        command,
      );
    }
  }
  if (reading.status.supervisor === "down") {
    const means =
      "The processes run on, but nodes cannot be added or drained. Take the cluster down, then up; the data stays.";
    yield finding("The supervisor is gone.", means, cluster(reading, "down"));
  }
}

function* ofServices(reading) {
  for (const process of reading.processes.filter((one) => one.problems.length)) {
    const means = `Cause: ${process.problems.join("; ")}. It recovers by itself once that is mended.`;
    yield finding(`${process.name} cannot do its work.`, means, logs(reading, process));
  }
  for (const problem of reading.otherProblems) yield finding(`Problem: ${problem}.`, "", status(reading));
  for (const store of reading.processes.flatMap((process) => process.stores)) {
    if (store.problem || !isNearlyFull(store)) continue;
    yield finding(`The disk of ${store.place} is nearly full: ${bytes(store.freeBytes)} are free.`, "Add space.");
  }
}

function* ofLinks(reading) {
  const { faults, replication } = reading.status;
  const name = (group) => withRegions(group.join(","), reading.regions, reading.processes).replaceAll(",", ", ");
  const heal = cluster(reading, "heal");
  if (faults.partition.length) {
    const [first, ...rest] = faults.partition.map(name);
    const waiting = sum(replication.map((lag) => lag.pendingChanges));
    const means = [first, ...rest].every((group) => reading.regions.includes(group))
      ? `Each region serves its own clients, but does not see the other's new writes. ${count(waiting, "change")} wait, ` +
        "and are sent when the links are back. If both regions changed an item, the last write wins." +
        (reading.status.strongTables ? " Strong tables take writes only on a side with two of their regions." : "")
      : "Only the side with a majority of a shard's copies can serve it. The other side catches up when the links are back.";
    yield finding(`An injected partition cuts ${first} off from ${rest.join(" and from ")}.`, means, heal);
  }
  for (const cuts of grouped(faults.isolated, (cut) => cut.from)) {
    yield finding(
      `Nothing from ${cuts[0].from} reaches ${list(cuts.map((cut) => cut.to))}.`,
      "This cut was injected.",
      heal,
    );
  }
  for (const problem of reading.detours) {
    yield finding(`${problem}.`, "Requests go around the link, but replicas behind it may fall behind.", status(reading));
  }
  for (const { groups, delayMs, lossPerMillion, frameBytesMax, bitsPerSecond } of faults.impairments) {
    let what = `lose ${lossPerMillion / 1e4} % of their messages`;
    if (delayMs !== null) what = `delay messages by ${span(delayMs)}`;
    if (frameBytesMax) what = `lose messages above ${frameBytesMax} bytes`;
    if (bitsPerSecond) what = `carry ${bitsPerSecond / 1e6} Mbit/s from each process`;
    yield finding(`The links between ${groups.map(name).join(" and ")} ${what}.`, "This fault was injected.", heal);
  }
}

function* ofDisks(reading) {
  const slow = (node) => node.sync?.ms > SLOW_SYNC_MS;
  for (const node of reading.nodes) {
    const fault = reading.status.faults.disks.find((disk) => disk.name === node.name);
    const repair = fault && cluster(reading, `disk ${node.name} --whole`);
    const origin = fault ? " This fault was injected." : "";
    if (node.disk?.full) {
      const means = `It leads no shard until there is space, and its replicas can fall behind.${origin}`;
      yield finding(
        `The disk of ${node.name} is full.`,
        means,
        repair ?? `df -h ${node.dataDir || `  # on the host of ${node.name}`}`,
      );
    } else if (fault) {
      const means =
        "A write waits for a majority of its shard's disks. " +
        `So clients notice a slow disk only if too few quick ones are left.${origin}`;
      const took = slow(node) ? `: a sync takes ${span(node.sync.ms)}` : "";
      yield finding(`The disk of ${node.name} is slow${took}.`, means, repair);
    }
  }
  const short = reading.nodes.filter(({ disk }) => disk && !disk.full && isNearlyFull(disk));
  if (!short.length) return;
  const free = bytes(Math.min(...short.map((node) => node.disk.freeBytes)));
  yield finding(
    `The disk of ${list(short.map((node) => node.name))} is nearly full: ${free} are free.`,
    "Free some space, or add a node.",
    `df -h ${reading.folder ?? ""}`.trim(),
  );
}

function* ofShards(reading) {
  for (const groups of grouped(
    reading.groups.filter((group) => !group.serves),
    (group) => `${group.region} ${group.hasMajority}`,
  )) {
    const place = reading.regions.length > 1 ? ` of ${groups[0].region}` : "";
    const names = shardNames(groups.map((group) => group.id)).replace(/^s/, "S");
    const lack = `${capital(names)}${place} ${groups.length > 1 ? "have" : "has"} no ${groups[0].hasMajority ? "leader" : "majority"}.`;
    yield finding(
      lack,
      groups[0].hasMajority
        ? "Writes and consistent reads there wait or fail. An election takes about a second; if it lasts, check the links between the nodes."
        : "Writes and consistent reads there fail until enough nodes are back. Keep their data folders. " +
            "If their data is lost for good, gantry cluster salvage rebuilds the region from the other nodes.",
      status(reading),
    );
  }
  for (const { node, leftMs, gain } of reading.behind.filter((one) => one.node.report)) {
    if (gain > 0)
      yield finding(
        `${node.name} is catching up.`,
        `Wait about ${span(Math.max(1000, leftMs))} before you stop another node.`,
      );
    else
      yield finding(
        `${node.name} is behind.`,
        "It does not count as a copy until it has caught up.",
        logs(reading, node),
      );
  }
  for (const change of reading.changes) yield finding(`${change}.`, "Wait until the change is complete.");
}

function* ofLags(reading) {
  const { faults, replication } = reading.status;
  for (const { name, offsetMs } of faults.clocks) {
    yield finding(
      `The clock of ${name} is off by ${span(Math.abs(offsetMs))}.`,
      "This fault was injected.",
      cluster(reading, `clock ${name} --offset-ms 0`),
    );
  }
  for (const { from, to, table } of faults.pausedReplication) {
    yield finding(
      `Replication from ${from} to ${to} is paused.`,
      "Changes wait until it resumes.",
      cluster(reading, `resume-replication --from ${from} --to ${to}${table ? ` --table ${table}` : ""}`),
    );
  }
  for (const lag of replication.filter((one) => one.oldestMs > LAG_MS_MAX && !one.paused && !faults.partition.length)) {
    yield finding(
      `Changes of ${lag.table} have waited ${span(lag.oldestMs)} for ${lag.to}.`,
      `Check that ${lag.to} is healthy, and that the nodes of ${lag.from} reach its nodes.`,
      status(reading),
    );
  }
  if (highest(reading.nodes, "gantry_index_lag_ms") > LAG_MS_MAX) {
    yield finding(
      "Global indexes are behind their tables.",
      "Queries of indexes miss new writes. Look for a slow or missing node.",
      status(reading),
    );
  }
  for (const sink of reading.processes.filter((one) => highest([one], "gantry_sink_lag_seconds") * 1000 > LAG_MS_MAX)) {
    yield finding("The mirror in PostgreSQL is behind.", "Reports there miss new writes.", logs(reading, sink));
  }
}

function* ofArchive(reading) {
  const node = reading.nodes.find((one) => one.report?.archiveFailing);
  if (!node) return;
  yield finding(
    "The archive cannot be written.",
    "Backups wait, and new writes cannot be restored. Check the archive's folder or bucket, and its access key.",
    logs(reading, node),
  );
}

const some = (names) => list(names.length > 4 ? [...names.slice(0, 3), `${names.length - 3} more`] : names);

function* ofBackups(reading, severity) {
  const tables = reading.status.backups.filter((one) => one.severity === severity);
  if (!tables.length) return;
  const hasRegions = reading.regions.length > 1;
  const names = some(tables.map(({ table, region }) => (hasRegions ? `${table} in ${region}` : table)));
  if (severity === "problem") {
    const node = reading.nodes.find((one) => one.report?.archiveLags?.some((lag) => lag.stalled));
    return yield finding(
      `The archive of ${names} is ${span(Math.max(...tables.map((one) => one.lagMs)))} behind.`,
      "Newer writes cannot be restored. Check that every node has an archive, and that its folder or bucket answers.",
      logs(reading, node),
    );
  }
  const [{ table, region }] = tables;
  const place = reading.folder ? `--data ${reading.folder}` : "--endpoint URL";
  yield finding(
    `There is no ${tables.some((one) => one.backupAgeMs !== null) ? "recent " : ""}backup of ${names}.`,
    "Replicas do not undo a wrong delete. If the data matters, make a backup or switch point-in-time recovery on.",
    /^[\w.-]+$/.test(table) &&
      `gantry backup create --table=${table} --name manual${hasRegions ? ` --region ${region}` : ""} ${place}`,
  );
}

function* ofCertificates(reading, severity) {
  const due = reading.status.certificates.filter((one) => one.severity === severity);
  if (!due.length) return;
  const names = due.map((one) => one.name);
  const when = due[0].secondsLeft < 0 ? "has expired" : `expires in ${span(due[0].secondsLeft * 1000)}`;
  const place = reading.folder ? `--data ${reading.folder}` : "--dir DIR   # then copy the files to their hosts";
  const isOfUser = names.every((name) => name.endsWith(" (api)"));
  yield finding(
    `The ${due.length > 1 ? "first of the certificates" : "certificate"} of ${some(names)} ${when}.`,
    `New connections fail with an expired certificate.${isOfUser ? " Replace the files of apiCertificate." : ""}`,
    !isOfUser && `gantry certificates rotate${names.includes("authority") ? " --authority add" : ""} ${place}`,
  );
}

const ofUpkeep = (severity) => (reading) => [...ofCertificates(reading, severity), ...ofBackups(reading, severity)];

function* ofLoad(reading, traffic) {
  const isInjected = (node) => reading.status.faults.disks.some((disk) => disk.name === node.name);
  const slow = reading.nodes.filter(
    (node) => !isInjected(node) && Math.min(node.sync?.ms, node.sync?.formerMs) > SLOW_SYNC_MS,
  );
  if (slow.length) {
    yield finding(
      `Syncs of ${list(slow.map((node) => node.name))} are slow: up to ${span(Math.max(...slow.map((node) => node.sync.ms)))}.`,
      "A disk is slow, or a processor is overloaded. Writes wait if too few quick nodes are left for a majority.",
      `iostat -x 1${reading.folder ? "" : `   # on the host of ${slow[0].name}`}`,
    );
  }
  if (traffic?.errors) {
    const coordinator = reading.processes.find((one) => one.role === "coordinator" && one.metrics);
    yield finding("Clients get errors 500 or 503.", "AWS clients try such requests again.", logs(reading, coordinator));
  }
  const key = reading.hotKeys.find(isHotKey);
  if (key) {
    yield finding(
      `One partition key of ${key.table} is hot: about ${number(key.requestsPerSecond)} requests a second.`,
      "A single partition key cannot be spread over shards, so more nodes do not help. If it is too slow, cache it or " +
        "give its items several keys.",
      status(reading, " --hot-keys"),
    );
  }
  for (const shard of reading.groups.filter((group) => group.id !== key?.shard && isHotShard(group, reading.groups))) {
    yield finding(
      `Shard ${shard.id} is hot: ${number(load(shard))} requests a second.`,
      "Look for keys that stand out. If none does, split the shard with gantry cluster split.",
      status(reading, " --hot-keys"),
    );
  }
}

export function advise(reading, traffic) {
  const rules = [ofProcesses, ofLinks, ofDisks, ofShards, ofServices, ofArchive, ofUpkeep("problem"), ofLags, ofLoad];
  const found = rules.flatMap((rule) => [...rule(reading, traffic)]);
  if (!found.length && !reading.status.healthy) {
    const doubtful = reading.processes.find((process) => process.condition !== "alive");
    found.push(finding("Read the details.", "", doubtful ? logs(reading, doubtful) : status(reading)));
  }
  const warnings = reading.otherWarnings.map((warning) => finding(`Warning: ${warning}.`, ""));
  return [...found, ...ofUpkeep("warning")(reading), ...warnings];
}
