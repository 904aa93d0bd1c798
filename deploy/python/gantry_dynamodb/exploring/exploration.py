"""Explores one test in two parts: the whole test, and then restarts of each piece of its work."""

import hashlib
import json
import os
import re
import shutil
import sys
import time
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from ..failure import GantryError
from .job import OBSTACLE_FILE, SETUP_ERROR_FILE, Job
from .launcher import Launcher
from .settings import Settings

RESTARTS = ("killed", "interleaved", "stalled")
JUDGED = ("held", "refused", "found", "doubt", "accepted")
UNFINISHED = "the test ended with an error"
GAP_ADVICE = (
    "They could show lost or half-done work. To pass without them, give --gantry-allow-gaps (marker: allow_gaps)."
)


@dataclass
class Result:
    """Plain data, because pytest-xdist sends it between processes."""

    text: str = ""
    has_failed: bool = False
    cases: int = 0
    suspicions: int = 0
    # For the summary: each finding's source line and kind, its case, and its replay command.
    findings: list[tuple[str, str, str]] = field(default_factory=list)
    # What was left out.
    notes: list[str] = field(default_factory=list)


def has_unjudged(report: dict[str, Any]) -> bool:
    return any(case["result"] == "not judged" for case in report["cases"])


def is_invalid(report: dict[str, Any]) -> bool:
    """Nothing is hidden if no chosen failure fits the calls."""
    fits_nothing = report["complete"] and all(case["result"] == "no effect" for case in report["cases"])
    return report["verdict"] == "invalid" and not fits_nothing


class Exploration:
    def __init__(self, launcher: Launcher, job: Job, settings: Settings) -> None:
        self._launcher = launcher
        self._job = replace(job, demanded=settings.demanded)
        self._settings = settings
        self._result = Result()
        # The failures that have ended the whole test half-way. Only a restart shows whether that does harm.
        self._unfinished: list[str] = []
        path, _, names = job.test.partition("::")
        self._name = f"{os.path.relpath(path, launcher.config.invocation_params.dir)}::{names}"

    def run(self) -> Result:
        settings = self._settings
        began = time.monotonic()
        only_restarts = settings.restarts or (settings.replay or "").startswith((*RESTARTS, "twice"))
        try:
            if not only_restarts and not (settings.failures and set(settings.failures) <= set(RESTARTS)):
                self._explore_whole()
            if only_restarts or settings.replay is None and (self._result.findings or not self._result.has_failed):
                self._explore_restarts(began)
        except (GantryError, OSError) as error:
            self._result.text += f"{error}\n"
            self._result.has_failed = True
        if self._launcher.imports_anew:
            self._result.notes.append("Slow: the imports start threads or call DynamoDB, so each run repeats them")
        return self._result

    def _explore_whole(self) -> None:
        with self._launcher.folder_for(self._job) as folder:
            report = self._explore(folder, [*self._settings.arguments, "--once"], "whole", title="", choice=[])
        unjudged = [case["case"] for case in report["cases"] if case["result"] == "not judged"]
        self._unfinished = [case.partition("@")[0] for case in unjudged]
        if UNFINISHED in (report["invalid"] or ""):
            # The case would not fail a full run either, and a swallowed error is often mended by passing it on.
            self._result.cases += self._settings.replay is not None
        elif is_invalid(report):
            is_out_of_budget = report["invalid"].startswith("--budget")
            self._result.has_failed |= not (is_out_of_budget and self._settings.passes_with_gaps)
        if not report["complete"] and not report["cases"]:
            self._result.text += "The test must pass by itself, from no tables, and beside other runs unless you "
            self._result.text += "give --gantry-jobs=1.\n"

    def _explore_restarts(self, began: float) -> None:
        settings = self._settings
        useful = dict.fromkeys([*RESTARTS, "stale-read", "expired", *self._unfinished])
        kinds = [kind for kind in useful if settings.failures is None or kind in settings.failures]
        if settings.restarts:
            kinds = settings.failures or kinds
        kinds = [kind for kind in kinds if kind not in settings.without]
        if not kinds:
            return
        if self._job.outline.obstacle and settings.line is None:
            self._note_gap(self._job.outline.obstacle)
        for first, last in self._chosen_pieces():
            spent = time.monotonic() - began
            budget = None if settings.budget is None or settings.replay else settings.budget - spent
            if budget is not None and budget <= 0:
                return self._note_gap("the budget was spent")
            job = replace(self._job, outline=self._job.outline.restarting(first, last))
            self._explore_piece(job, replace(settings, failures=kinds, depth=1, budget=budget))

    def _chosen_pieces(self) -> list[list[int]]:
        pieces = self._job.outline.pieces
        if self._settings.line is not None:
            return [piece for piece in pieces if piece[0] == self._settings.line]
        # Each piece numbers its calls anew.
        return pieces[-1:] if self._settings.replay else pieces

    def _explore_piece(self, job: Job, settings: Settings) -> None:
        line = job.outline.restart
        is_last = line == job.outline.pieces[-1][0]
        choice = ["--gantry-restarts"] if not settings.restarts else []
        if not is_last and settings.line is None:
            choice.append(f"--gantry-line={line}")
        with self._launcher.folder_for(job) as folder:
            try:
                title = f"\nRestarts and second copies, from line {line} of the test:\n"
                part = "restarts" if is_last else f"restarts-{line}"
                report = self._explore(folder, settings.arguments, part, title, choice)
            except GantryError:
                if not (folder / OBSTACLE_FILE).exists():
                    raise
                return self._note_gap((folder / OBSTACLE_FILE).read_text())
        if is_invalid(report):
            self._note_gap(report["invalid"])

    def _note_gap(self, cause: str) -> None:
        """Restarts that were left out might have shown a mistake. So the test holds only by the user's choice."""
        result = self._result
        result.notes.append(f"No restarts or second copies: {cause}")
        if self._settings.passes_with_gaps:
            return
        if not result.has_failed:
            # pytest shows the first line as the reason of the failure.
            result.text = (
                f"INVALID  No restarts or second copies: {cause}.\n{GAP_ADVICE}\nThe other parts:\n{result.text}"
            )
        result.has_failed = True

    def _explore(self, folder: Path, arguments: list[str], part: str, title: str, choice: list[str]) -> dict[str, Any]:
        """`choice` are the options that lead a replay to this part. The parts number their calls differently."""
        files = [f"--json={folder / 'report.json'}", f"--html={folder / 'report.html'}"]
        text = self._launcher.explore(folder, [*arguments, *files, "--", *self._replay_command(), *choice])
        report = dict(json.loads((folder / "report.json").read_bytes()))
        result = self._result
        if report["verdict"] == "missed" and result.text and not result.has_failed:
            # pytest shows the first line as the reason of the failure.
            result.text = f"MISSED in restarts and second copies. The whole test comes first:\n{result.text}"
        result.text += title + text
        result.has_failed |= report["verdict"] == "missed"
        if report["cases"] and (folder / SETUP_ERROR_FILE).exists():
            result.has_failed = True
            result.text += f"A fixture failed, so a case was not tried: {(folder / SETUP_ERROR_FILE).read_text()}\n"
            result.text += "Fixtures run again for each case, and side by side unless you give --gantry-jobs=1.\n"
        result.notes += [note.rstrip(".") for note in report["notes"] if "the mock of" in note and part == "whole"]
        result.cases += sum(case["result"] in JUDGED for case in report["cases"])
        result.suspicions += len(report["doubts"])
        for finding in report["findings"]:
            source = finding["source"] or self._name
            result.findings.append((f"{source}: {finding['kind']}", finding["case"], finding["replay"]))
        if report["untried"]["singles"]:
            result.notes.append("Incomplete: some single failures were not tried")
        if report["untried"]["similar"]:
            result.notes.append("Some failures were left out at similar calls; --gantry-require-all tries them")
        if report["verdict"] != "missed" and has_unjudged(report):
            result.notes.append("Some cases were not judged; -rP says why")
        self._keep_reports(folder, part)
        return report

    def _keep_reports(self, folder: Path, part: str) -> None:
        if self._settings.reports is None:
            return
        target = self._launcher.config.invocation_params.dir / self._settings.reports
        target.mkdir(parents=True, exist_ok=True)
        name = re.sub(r"\W+", "-", self._name, flags=re.ASCII).strip("-")[-150:]
        digest = hashlib.sha256(self._name.encode()).hexdigest()[:8]
        for suffix in ("json", "html"):
            shutil.copyfile(folder / f"report.{suffix}", target / f"{name}-{digest}.{part}.{suffix}")

    def _replay_command(self) -> list[str]:
        """This run's command line, for this one test."""
        config = self._launcher.config
        words = [str(word) for word in config.invocation_params.args]
        # From the end, since an option's value may equal a path.
        for path in config.option.file_or_dir or []:
            if path in words:
                del words[-1 - words[::-1].index(path)]
        options = [word for word in words if word != "--" and not word.startswith("--gantry-replay=")]
        is_script = shutil.which("pytest") == sys.argv[0]
        return [*(["pytest"] if is_script else [sys.executable, "-m", "pytest"]), self._name, *options]
