"""What the command line says about a mistyped command."""

import subprocess

import pytest
from background import BINARY


@pytest.mark.parametrize(
    ("words", "first_line"),
    [
        ("user list", "'gantry' has no command 'user'. Did you mean 'users'?"),
        ("up --detach", "'gantry' has no command 'up'. Did you mean 'cluster up'?"),
        ("cluster kil n1", "'gantry cluster' has no command 'kil'. Did you mean 'kill'?"),
        ("backup shred --backup old", "'gantry backup' has no command 'shred'."),
        ("cluster kill", "Missing expected argument '<name>'"),
    ],
)
def test_wrong_usage_names_the_word_that_is_wrong(words: str, first_line: str) -> None:
    done = subprocess.run([BINARY, *words.split()], capture_output=True, text=True, timeout=120)
    assert done.returncode == 2 and done.stderr.startswith(f"Error: {first_line}"), done.stderr
