"""Every store shows the same patient as a plain model, while processes are killed.

GANTRY_PATIENT_SEEDS chooses other seeds, such as 7,12 or 1..100. They share one cluster, and several run at once.
"""

from concurrent.futures import ThreadPoolExecutor

import pytest
from clusters import BINARY
from patient_model.sequence import Sequence
from patient_model.site import Site
from seeds import seeds

SEEDS = seeds("GANTRY_PATIENT_SEEDS", "1..3")


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with Site(BINARY, tmp_path_factory.mktemp("patients")) as site:
        yield site


@pytest.fixture(scope="module")
def runs(site):
    pool = ThreadPoolExecutor(5)
    sequences = [Sequence(site, seed) for seed in SEEDS]
    yield {each.seed: (each, pool.submit(each.run)) for each in sequences}
    pool.shutdown(cancel_futures=True)


@pytest.mark.parametrize("seed", SEEDS)
def test_every_store_agrees_with_the_model(runs, seed):
    sequence, run = runs[seed]
    run.exception()
    print(f"seed {seed}", *sequence.steps, sep="\n")
    run.result()


def test_the_check_finds_nothing_afterwards(site, runs):
    for _, run in runs.values():
        run.exception()
    site.check()
