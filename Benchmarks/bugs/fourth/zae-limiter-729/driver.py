"""Charges a call to a customer's daily limit. The first run creates the customer's bucket."""

import os

from zae_limiter import Limit, OnUnavailable, SyncRateLimiter, SyncRepository

limiter = SyncRateLimiter(repository=SyncRepository("limits", region=os.environ["AWS_REGION"]))
limits = [Limit.per_day("calls", 10)]
with limiter.acquire("ann", "search", consume={"calls": 1}, limits=limits, on_unavailable=OnUnavailable.ALLOW):
    print("admitted")
