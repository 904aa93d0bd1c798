"""Queries through psql."""

import glob
import subprocess

# Debian's psql on the path is a Perl script, which takes several times as long as a query.
PSQL = max(glob.glob("/usr/lib/postgresql/*/bin/psql"), default="psql")


def psql(url, query):
    return subprocess.check_output([PSQL, "-XqAwtc", query, url], text=True, timeout=120)
