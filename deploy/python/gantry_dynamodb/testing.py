"""The values of the fixtures `gantry` and `gantry_shared`."""

import os
from collections.abc import Sequence
from contextlib import ExitStack
from pathlib import Path
from typing import Any

from .cluster import Cluster
from .failure import GantryError
from .faults import ErrorRule, Fault
from .routing import Route, Router

__all__ = ["Access", "ErrorRule", "Fault", "Gantry", "GantryError"]


class Access:
    """How a client reaches one set of tables. Any secret key is accepted."""

    def __init__(self, route: Route) -> None:
        self._cluster: Cluster = route.cluster
        self.access_key: str = route.access_key
        self.region: str = route.cluster.regions[0]
        self.data: Path = route.cluster.data

    @property
    def endpoint(self) -> str:
        """The URL of a coordinator. It changes if a fault kills that coordinator."""
        return self._cluster.endpoint

    def status(self) -> dict[str, Any]:
        """The document of `gantry cluster status --json`."""
        return self._cluster.status()


class Gantry(Access):
    """One test's use of the cluster. Methods raise `GantryError` if the cluster refuses."""

    def __init__(self, route: Route, router: Router) -> None:
        super().__init__(route)
        self._router: Router = router
        self._in_force: ExitStack = ExitStack()
        self._rules: list[ErrorRule] = []
        self._has_caused_failures = False

    def fault(self, drill: str | os.PathLike[str]) -> Fault:
        """Causes the first fault of a built-in drill or a drill's file. Returns when the fault is in force."""
        self._has_caused_failures = True
        # A killed coordinator takes with it what it has counted since the last collection.
        ErrorRule.collect(self._cluster, self._rules)
        return self._in_force.enter_context(Fault(self._cluster, os.fspath(drill), self._reroute))

    def errors(
        self,
        error: str = "InternalServerError",
        *,
        operation: str | Sequence[str] | None = None,
        table: str | None = None,
        region: str | None = None,
        key_prefix: str | None = None,
        share: float | None = None,
        calls: int | None = None,
        attempts: int | None = None,
        duration_ms: int | None = None,
        seed: int | None = None,
        delay_ms: int | None = None,
        item_share: float | None = None,
        required: bool = True,
    ) -> ErrorRule:
        """Changes this test's matching calls. docs/testing/errors-on-demand.md explains the kinds and the defaults.

        The test fails if a `required` rule has changed no call by its end.
        """
        members: dict[str, Any] = {
            "error": error,
            "operation": operation if operation is None or isinstance(operation, str) else ",".join(operation),
            "table": table,
            "region": region,
            "keyPrefix": key_prefix,
            "accessKey": self.access_key,
            "share": share,
            "calls": calls,
            "attempts": attempts,
            "durationMs": duration_ms,
            "seed": seed,
            "delayMs": delay_ms,
            "itemShare": item_share,
        }
        rule: dict[str, Any] = {name: value for name, value in members.items() if value is not None}
        self._has_caused_failures = True
        # A full cluster forgets a rule that has ended, with its counts, to make room.
        ErrorRule.collect(self._cluster, self._rules)
        self._rules.append(self._in_force.enter_context(ErrorRule(self._cluster, rule, required)))
        return self._rules[-1]

    def heal(self) -> None:
        """Ends all faults and rules of this test, the newest first. One failure does not stop the others."""
        self._in_force.close()

    def _complaints(self) -> list[str]:
        return [complaint for rule in self._rules if (complaint := rule.complaint())]

    def _reroute(self) -> None:
        self._cluster.choose_coordinator()
        self._router.export_endpoint()
