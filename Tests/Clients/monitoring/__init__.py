"""Checks the shipped rules and the dashboard with a real Prometheus."""
