"""Every store gets writes, between losses, slips and restores in a random order. A model says what must survive.

GANTRY_SYSTEM_SEEDS chooses other seeds, such as 7,12 or 1..50. A seed fixes protections and events, but not their timing.
"""

from random import Random

import pytest
from seeds import seeds
from whole_system.machine import Machine, Protections
from whole_system.run import Run, draw_events


@pytest.mark.parametrize("seed", seeds("GANTRY_SYSTEM_SEEDS", "1,2"))
def test_what_was_backed_up_survives(tmp_path, seed):
    random = Random(seed)
    protections = Protections.draw(random)
    events = draw_events(random, random.randint(2, 5), protections)
    print(protections, *events)
    with Machine(tmp_path, protections) as machine:
        machine.install()
        run = Run(machine, random)
        for event in events:
            run.play(event)
        assert run.losses == []
        machine.text("cluster", "check")
