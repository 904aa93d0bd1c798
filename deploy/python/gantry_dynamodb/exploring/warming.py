"""Changes the worker, so that its forks start quickly and act like new processes."""

import functools
import gc
import importlib
import inspect
import os
import random
import sys
import time
from types import SimpleNamespace
from typing import Any

import botocore.endpoint
import botocore.hooks
import botocore.session
import pytest
from botocore.loaders import JSONFileLoader, Loader

from .origins import package_of

RETRY_PAUSE_SECONDS_MAX = 0.025


def before_imports() -> None:
    patch = pytest.MonkeyPatch()
    share_models(patch)
    share_handlers(patch)
    keep_seeds(patch)
    sleep = time.sleep
    hurried = vars(time) | {"sleep": lambda seconds: sleep(min(seconds, RETRY_PAUSE_SECONDS_MAX))}
    patch.setattr(botocore.endpoint, "time", SimpleNamespace(**hurried))


def after_imports() -> None:
    botocore.session.Session().create_client("dynamodb", "us-east-1")
    importlib.import_module("boto3").Session().resource("dynamodb", "us-east-1").Table("table")
    # The first connection would load this codec.
    "localhost".encode("idna")
    # The collector would touch, and so copy, every page in every fork.
    gc.freeze()


def share_models(patch: pytest.MonkeyPatch) -> None:
    """Each botocore session would list and parse them anew."""
    patch.setattr(JSONFileLoader, "load_file", staticmethod(functools.cache(JSONFileLoader().load_file)))
    list_services = Loader.list_available_services
    lists: dict[tuple[str, ...], list[str]] = {}

    def listed(loader: Loader, type_name: str) -> list[str]:
        key = (type_name, *loader.search_paths)
        if key not in lists:
            lists[key] = list_services(loader, type_name)
        return lists[key]

    patch.setattr(Loader, "list_available_services", listed)


def share_handlers(patch: pytest.MonkeyPatch) -> None:
    """Each botocore session would inspect all its handlers, and translate the names of their events, anew."""
    hooks: Any = botocore.hooks
    accepts = hooks.accepts_kwargs
    remembered = functools.cache(accepts)
    patch.setattr(hooks, "accepts_kwargs", lambda each: remembered(each) if inspect.isfunction(each) else accepts(each))
    initialize = hooks.EventAliaser.__init__
    names: dict[str, str] = {}

    def initialize_sharing(aliaser: Any, event_emitter: object, event_aliases: object = None) -> None:
        initialize(aliaser, event_emitter, event_aliases)
        if event_aliases is None or event_aliases == hooks.EVENT_ALIASES:
            aliaser._alias_name_cache = names

    patch.setattr(hooks.EventAliaser, "__init__", initialize_sharing)


def keep_seeds(patch: pytest.MonkeyPatch) -> None:
    """Python seeds each fork anew, even if the user has chosen a seed."""
    seed = random.seed
    is_chosen = False
    state = random.getstate()

    def choose(a: Any = None, version: int = 2) -> None:
        nonlocal is_chosen
        # With this plugin's seed, two copies would draw the same ids, which they never do in production.
        is_chosen = a is not None and package_of(sys._getframe(1)) != "pytest_randomly"
        seed(a, version)

    def save() -> None:
        nonlocal state
        state = random.getstate()

    patch.setattr(random, "seed", choose)
    os.register_at_fork(before=save, after_in_child=lambda: random.setstate(state) if is_chosen else None)
