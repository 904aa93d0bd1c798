"""Behind a VPC endpoint, only a setting can tell a service where the streams are."""

import json

import pytest
from clusters import attempt
from ports import free_port


@pytest.mark.parametrize("command", ["hl7", "filing", "imaging", "fhir", "documents"])
def test_each_service_connects_with_its_streams_endpoint(environment, tmp_path, command):
    url = environment["AWS_ENDPOINT_URL"]
    own = {"folder": str(tmp_path)} if command == "documents" else {"documents": url}
    if command == "fhir":
        own["postgres"] = f"postgresql://gantry@127.0.0.1:{free_port()}/fhir"
    (tmp_path / "service.yaml").write_text(json.dumps({"endpoint": url, "streamsEndpoint": "no-scheme"} | own))
    done = attempt(command, "--config", tmp_path / "service.yaml", env=environment)
    assert done.returncode == 1 and "no-scheme" in done.stderr, done.stderr
