"""What the command line says in its help, and about a mistyped command."""

import re
import subprocess

import pytest
from clusters import BINARY, ROOT, gantry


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


def groups_in_help(*command):
    sections = re.findall(r"(?m)^(\w*) ?SUBCOMMANDS:\n((?:.+\n)+)", gantry(*command, "--help"))
    return {title.lower(): re.findall(r"(?m)^  (\S+)", lines) for title, lines in sections}


def test_the_help_and_the_manual_group_the_commands_alike():
    introduction = (ROOT / "docs/reference/command-line.md").read_text().split("\n## ")[0]
    rows = re.findall(r"(?m)^\| (\w+) \| (.*`.*) \|$", introduction)
    assert rows and groups_in_help() == {title: re.findall(r"`(\w+)`", commands) for title, commands in rows}


def test_every_cluster_command_has_a_group():
    groups = groups_in_help("cluster")
    assert list(groups) == ["basic", "monitoring", "fault", "maintenance", "recovery"]
    assert groups["basic"] == ["up", "down"], "the supervisor's own commands are hidden"
