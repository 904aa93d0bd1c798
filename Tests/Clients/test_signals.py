"""A command that has nothing to tidy up reacts to signals like any other program."""

import signal
import socket
import subprocess

import pytest
from clusters import BINARY



@pytest.mark.parametrize(
    ("prefix", "signals"),
    [([], [signal.SIGINT]), ([], [signal.SIGHUP]), (["nohup"], [signal.SIGHUP, signal.SIGTERM])],
)
def test_a_waiting_command_dies_of_the_first_signal_that_it_does_not_ignore(prefix, signals):
    with socket.create_server(("127.0.0.1", 0)) as silent:
        silent.settimeout(60)
        words = [BINARY, "explain", "SELECT * FROM t", "--endpoint", f"http://127.0.0.1:{silent.getsockname()[1]}"]
        line = ["env", "--default-signal", *prefix, *words]
        with subprocess.Popen(line, stdout=subprocess.DEVNULL) as command, silent.accept()[0]:
            for number in signals:
                command.send_signal(number)
            assert command.wait(60) == -signals[-1]
