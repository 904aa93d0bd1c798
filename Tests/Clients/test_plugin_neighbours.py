"""The plugin beside other plugins. The phase `plugins` runs this file where they are installed."""

import json
import re

import pytest
from test_plugin import PYTEST, project  # noqa: F401
from test_plugin_exploring import findings, installed  # noqa: F401

SETTINGS = """
[pytest]
addopts = -rA --cov=wallet --timeout=500 --reruns=1 --html=report.html --ctrf=report.json
env = OWNER=ann
asyncio_default_fixture_loop_scope = function
"""

CONFTEST = """
import os, pytest, shop, wallet

@pytest.fixture(autouse=True)
def table(mocker):
    mocker.spy(wallet, "balance")
    shop.create()
    wallet.assign(os.environ["OWNER"], 30)
    yield
    wallet.table.delete()
"""

LOST_UPDATE = [("wallet.py:26", "lost-update", "interleaved@PutItem.1")]


@pytest.fixture(autouse=True)
def all_are_active(project):
    project.write(SETTINGS, "pytest.ini")
    project.write(CONFTEST, "conftest.py")


@pytest.mark.parametrize("workers", ["-n0", "-n2"])
def test_a_lost_update_is_found_and_its_mend_holds(project, workers):
    project.write(
        "import pytest, wallet\n@pytest.mark.timeout(400, method='thread')\ndef test_wrong():\n wallet.double('ann')\n"
        "def test_right():\n wallet.label('ann', 'new')"
    )
    output = project.run(*PYTEST, "--gantry-explore", workers, "test_it.py", status=1)
    assert findings(output) == LOST_UPDATE, output
    assert "PASSED test_it.py::test_right[explored]" in output and "1 failed, 3 passed" in output, output
    assert "No restarts" not in output and "Slow" not in output, output
    assert re.search(r"^wallet.py +\d+", output, re.MULTILINE), "coverage was not measured"
    assert "test_wrong[explored]" in (project.folder / "report.html").read_text()


def test_a_correct_suite_ends_with_0_also_after_a_rerun(project):
    project.write(
        "import os, wallet\ndef test():\n if not os.path.exists('ran'): open('ran', 'w').close(); assert False\n"
        " wallet.label('ann', 'new')"
    )
    output = project.run(*PYTEST, "--gantry-explore", "test_it.py")
    assert "PASSED test_it.py::test[explored]" in output and "Not explored" not in output, output


def test_the_marker_leaves_the_reports_of_other_plugins(project):
    marker = "@pytest.mark.gantry_explore(failures='interleaved')\n"
    project.write(
        f"import pytest, wallet\n{marker}def test_wrong():\n wallet.double('ann')\n"
        f"{marker}def test_right():\n wallet.label('ann', 'new')"
    )
    output = project.run(*PYTEST, "test_it.py", status=1)
    assert findings(output) == LOST_UPDATE and "1 failed, 1 passed" in output, output
    assert "test_right" in (project.folder / "report.html").read_text()
    assert json.loads((project.folder / "report.json").read_text())["results"]["summary"]["tests"] == 2


@pytest.mark.parametrize("marker", ["asyncio", "anyio"])
def test_an_async_lost_update_does_not_pass(project, marker):
    project.write(
        "import pytest, wallet\n@pytest.fixture\ndef anyio_backend(): return 'asyncio'\n"
        f"@pytest.mark.{marker}\nasync def test_wrong():\n wallet.double('ann')\n"
        f"@pytest.mark.{marker}\nasync def test_right():\n assert wallet.assign('ann', 1) == 200"
    )
    output = project.run(*PYTEST, "--gantry-explore", "test_it.py", status=1)
    assert "INVALID  No restarts or second copies: the writes do not come from a synchronous" in output, output
    assert "PASSED test_it.py::test_right[explored]" in output, output


def test_two_copies_draw_different_numbers_under_pytest_randomly(project):
    project.write(
        "import random, wallet\ndef claim():\n number = random.getrandbits(64)\n"
        " with open('drawn', 'a') as drawn: print(number, file=drawn)\n wallet.label('ann', 'new')",
        "owner.py",
    )
    project.write("import owner\ndef test():\n owner.claim()")
    project.run(*PYTEST, "--gantry-explore", "--gantry-failures=interleaved", "test_it.py")
    drawn = (project.folder / "drawn").read_text().split()
    assert len(set(drawn)) == len(drawn) > 2
