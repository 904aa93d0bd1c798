"""Faults and error rules. Each is in force from its creation until `heal`, or the end of its `with` block."""

import sys
from collections.abc import Callable
from typing import Any

from .cluster import Cluster
from .failure import GantryError
from .holder import Holder


class Fault:
    """The first fault of a drill. `description` says what was done, such as "kill n2"."""

    def __init__(self, cluster: Cluster, drill: str, changed: Callable[[], None]) -> None:
        if drill.startswith("-"):
            raise GantryError(f"{drill!r} is not a drill; `gantry help drill` lists them")
        command: list[str] = [cluster.binary, "drill", drill, f"--data={cluster.data}", "--hold"]
        self._holder: Holder = Holder(f"the fault {drill}", command)
        self._changed: Callable[[], None] = changed
        self.description: str = self._holder.report["fault"]
        changed()

    def heal(self) -> None:
        """Undoes the fault, and waits until the cluster has recovered from it."""
        for line in self._holder.release().splitlines():
            # pytest shows this beside a failed test. A warning would fail good tests under -W error.
            if line.startswith("the machine was busy"):
                print(f"gantry: {self.description}: {line}", file=sys.stderr)
        self._changed()

    def __enter__(self) -> "Fault":
        return self

    def __exit__(self, *_: object) -> None:
        self.heal()


class ErrorRule:
    """A rule for errors on demand. Its counts stay readable after `heal`."""

    def __init__(self, cluster: Cluster, rule: dict[str, Any], is_required: bool) -> None:
        self._cluster: Cluster = cluster
        self._state: dict[str, Any] = cluster.admin("/errors", rule)
        self._is_healed: bool = False
        self.id: str = self._state["id"]
        self._warning: str | None = self._state.get("warning")
        # A failure state, such as REGION_DISABLED, also stops replication, which no call needs to notice.
        is_state: bool = self._state["error"].isupper()
        self._must_fire: bool = is_required and (not is_state or self._warning is not None)
        if self._warning:
            print(f"gantry: warning: {self._warning}", file=sys.stderr)

    @property
    def matched(self) -> int:
        """The number of calls that the rule chose from."""
        return self._count("matched")

    @property
    def injected(self) -> int:
        """The number of calls that the rule changed."""
        return self._count("injected")

    def complaint(self) -> str | None:
        """Why the test has not shown what this rule was added for."""
        if not self._must_fire or self.injected:
            return None
        cause: str = self._warning or f"it chose from {self.matched} calls"
        return f"the rule for {self._state['error']} changed no call: {cause}"

    def heal(self) -> None:
        if not self._is_healed:
            self._update(self._cluster.admin("/errors/heal", {"id": self.id}))
            self._is_healed = True

    @staticmethod
    def collect(cluster: Cluster, rules: "list[ErrorRule]") -> None:
        """Fetches the counts of the rules that are not healed."""
        if open_rules := [rule for rule in rules if not rule._is_healed]:
            answer: dict[str, Any] = cluster.admin("/errors")
            for rule in open_rules:
                rule._update(answer)

    def _count(self, name: str) -> int:
        self.collect(self._cluster, [self])
        return int(self._state[name])

    def _update(self, answer: dict[str, Any]) -> None:
        self._state = next((rule for rule in answer["rules"] if rule["id"] == self.id), self._state)

    def __enter__(self) -> "ErrorRule":
        return self

    def __exit__(self, *_: object) -> None:
        self.heal()
