"""The pytest plugin. It changes nothing in a run that uses none of its fixtures, markers or settings."""

import json
import os
from collections.abc import Generator, Iterator
from contextlib import closing, contextmanager, nullcontext
from pathlib import Path

import pytest

from . import templates
from .cluster import Cluster, is_in_drill, running
from .exploring import worker
from .exploring.marker import MarkedTest
from .exploring.mocks import Mocks
from .exploring.settings import KEYWORDS, MARKER, Settings, add_options
from .exploring.suite import Suite, UsualRun
from .exploring.summary import Summary
from .failure import GantryError
from .routing import Route, Router
from .tables import Tables
from .testing import Access, Gantry

ROUTER: pytest.StashKey[Router] = pytest.StashKey()
SHARED_ROUTE: pytest.StashKey[Route] = pytest.StashKey()
GANTRY: pytest.StashKey[Gantry] = pytest.StashKey()
WORKER = "gantry-worker"
# The tables of a topology belong to this key.
SHARED_ACCESS_KEY: str = "local"


def pytest_addoption(parser: pytest.Parser) -> None:
    topology: str = "Gantry's topology: a file or a built-in name"
    parser.getgroup("gantry").addoption("--gantry-topology", metavar="FILE", help=topology)
    parser.addini("gantry_topology", topology)
    parser.addini("gantry_allowed_hosts", "Hosts besides localhost that botocore may call", type="args")
    parser.addini("gantry_always_guard", "Keep calls from Amazon in every run, and during imports", type="bool")
    templates.add_options(parser)
    add_options(parser)


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", f"{MARKER}({', '.join(KEYWORDS)}): try every failure at every DynamoDB call")
    if is_worker(config):
        return
    summary = Summary()
    config.pluginmanager.register(summary)
    if config.getoption("gantry_explore") and not hasattr(config, "workerinput"):
        with as_usage_error():
            config.pluginmanager.register(Suite(Settings.of_suite(config), summary))


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    if not is_in_drill() and not is_worker(config):
        items[:] = map(MarkedTest.replacing, items)


def pytest_load_initial_conftests(early_config: pytest.Config) -> None:
    if worker.VARIABLE not in os.environ:
        with as_usage_error():
            templates.check_tables(early_config)
    if arguments := os.environ.pop(worker.VARIABLE, None):
        early_config.pluginmanager.register(worker.Worker(router_of(early_config), **json.loads(arguments)), WORKER)
    elif early_config.known_args_namespace.gantry_explore:
        if is_in_drill():
            raise pytest.UsageError("--gantry-explore starts its own clusters; run pytest without 'gantry' before it")
        with as_usage_error():
            early_config.pluginmanager.register(UsualRun(early_config, router_of(early_config)))
    elif early_config.getini("gantry_always_guard"):
        router_of(early_config)
    if mocks := early_config.known_args_namespace.gantry_mock:
        with as_usage_error():
            early_config.add_cleanup(Mocks(mocks, router_of(early_config)).close)


def pytest_itemcollected(item: pytest.Item) -> None:
    # Before any fixture runs: one that does not ask for Gantry must not reach Amazon either.
    if uses(item, "_gantry_cluster"):
        router_of(item.config)


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item: pytest.Item) -> None:
    if router := item.config.stash.get(ROUTER, None):
        router.use(item.config.stash.get(SHARED_ROUTE, None) if uses(item, "gantry_shared") else None)


@pytest.hookimpl(wrapper=True)
def pytest_fixture_setup(request: pytest.FixtureRequest) -> Generator[None, object, object]:
    """Lets a fixture's teardown see the same tables as its setup, whichever test ran last."""
    try:
        return (yield)
    finally:
        if ROUTER in request.config.stash:
            router: Router = request.config.stash[ROUTER]
            route: Route | None = router.route
            request.addfinalizer(lambda: router.use(route))


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call(item: pytest.Item) -> Generator[None, None, None]:
    """A test that never met its errors has not shown that it survives them."""
    yield
    if GANTRY in item.stash and (complaints := item.stash[GANTRY]._complaints()):
        advice: str = "If a rule need not fire, give `errors` the keyword required=False."
        pytest.fail("\n".join([*(f"INVALID  {complaint}" for complaint in complaints), advice]), pytrace=False)


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_teardown(item: pytest.Item) -> None:
    # The newest finalizer runs first, so the user's fixtures clean up in a healthy cluster.
    if GANTRY in item.stash:
        item.addfinalizer(item.stash[GANTRY].heal)


@pytest.fixture
def gantry(request: pytest.FixtureRequest, _gantry_cluster: Cluster, _gantry_tables: Tables) -> Iterator[Gantry]:
    """Sends the test's DynamoDB calls to Gantry, with tables of its own. Offers `fault` and `errors`."""
    is_shared: bool = uses(request.node, "gantry_shared")
    if not is_shared:
        require_own_tables(request.config, _gantry_cluster)
    route: Route = Route(_gantry_cluster, SHARED_ACCESS_KEY) if is_shared else Route.fresh(_gantry_cluster)
    router: Router = router_of(request.config)
    router.use(route)
    # An exploration judges the data that the test leaves.
    keeps_tables = is_shared or is_worker(request.config)
    with nullcontext() if keeps_tables else _gantry_tables.temporary(route):
        if not keeps_tables:
            templates.make_tables(request.config, route)
        value: Gantry = Gantry(route, router)
        request.node.stash[GANTRY] = value
        yield value
        del request.node.stash[GANTRY]
        value.heal()


@pytest.fixture(scope="session")
def gantry_shared(pytestconfig: pytest.Config, _gantry_cluster: Cluster) -> Access:
    """For fixtures of wider scope. All fixtures and tests that depend on it see the same tables."""
    route: Route = Route(_gantry_cluster, SHARED_ACCESS_KEY)
    pytestconfig.stash[SHARED_ROUTE] = route
    router_of(pytestconfig).use(route)
    if not is_worker(pytestconfig):
        templates.make_tables(pytestconfig, route)
    return Access(route)


@pytest.fixture(autouse=True)
def _gantry_first(request: pytest.FixtureRequest) -> None:
    """Sets `gantry` up before the test's other fixtures, whatever the order of its arguments."""
    if uses(request.node, "gantry") and uses(request.node, "_gantry_cluster"):
        request.getfixturevalue("gantry")


@pytest.fixture(scope="session")
def _gantry_cluster(pytestconfig: pytest.Config) -> Iterator[Cluster]:
    route = router_of(pytestconfig).route
    with (
        nullcontext(route.cluster)
        if route and is_worker(pytestconfig)
        else running(topology_of(pytestconfig)) as cluster
    ):
        yield cluster


@pytest.fixture(scope="session")
def _gantry_tables(_gantry_cluster: Cluster) -> Iterator[Tables]:
    with closing(Tables(_gantry_cluster)) as tables:
        yield tables


def require_own_tables(config: pytest.Config, cluster: Cluster) -> None:
    """All workers of pytest-xdist use a drill's one cluster."""
    workers: int = getattr(config, "workerinput", {}).get("workercount", 1)
    if workers > 1 and not cluster.separates_access_keys:
        pytest.fail(
            "add --separate-access-keys to 'gantry drill' (with --data, to 'gantry cluster up'): "
            "without it, parallel tests share their tables",
            pytrace=False,
        )


@contextmanager
def as_usage_error() -> Iterator[None]:
    try:
        yield
    except GantryError as error:
        raise pytest.UsageError(str(error)) from None


def is_worker(config: pytest.Config) -> bool:
    return config.pluginmanager.has_plugin(WORKER)


def uses(item: pytest.Item, fixture: str) -> bool:
    return fixture in getattr(item, "fixturenames", ())


def router_of(config: pytest.Config) -> Router:
    """The first call starts the guard. It lasts until pytest ends."""
    if ROUTER not in config.stash:
        config.stash[ROUTER] = Router(config.getini("gantry_allowed_hosts"))
        config.add_cleanup(config.stash[ROUTER].close)
    return config.stash[ROUTER]


def topology_of(config: pytest.Config) -> str | None:
    """A path in the option counts from where pytest was started, one in the settings from their file."""
    option: str | None = config.getoption("gantry_topology")
    name: str = option or config.getini("gantry_topology")
    folder: Path = config.invocation_params.dir if option or config.inipath is None else config.inipath.parent
    return str(folder / name) if (folder / name).is_file() else name or None
