"""A datastore of HealthLake's API, with a bucket for its jobs."""

import json

import boto3

from document_service import KEY, new_bucket
from fhir_service import Server

QUICK = {"WaiterConfig": {"Delay": 0.1, "MaxAttempts": 3000}}
ROLE = "arn:aws:iam::000000000000:role/jobs"


def lake_client(url):
    return boto3.client("healthlake", "us-east-1", endpoint_url=url, aws_access_key_id=KEY, aws_secret_access_key=KEY)


def ndjson(resources, end="\n"):
    return "".join(json.dumps(resource, ensure_ascii=False) + end for resource in resources)


class Datastore:
    def __init__(self, aws, s3):
        made = aws.create_fhir_datastore(DatastoreTypeVersion="R4")
        self.aws, self.s3, self.bucket = aws, s3, new_bucket(s3)
        self.id, self.rest = made["DatastoreId"], Server(made["DatastoreEndpoint"])

    def upload(self, files):
        for name, body in files.items():
            self.s3.put_object(Bucket=self.bucket, Key=f"in/{name}", Body=body)

    def start(self, kind, source=None, target=None, **more):
        output = {"S3Configuration": {"S3Uri": target or f"s3://{self.bucket}/out", "KmsKeyId": "unused"}}
        more |= {"DatastoreId": self.id, "DataAccessRoleArn": ROLE}
        if kind == "export":
            return self.aws.start_fhir_export_job(OutputDataConfig=output, **more)["JobId"]
        more["InputDataConfig"] = {"S3Uri": source or f"s3://{self.bucket}/in"}
        return self.aws.start_fhir_import_job(JobOutputDataConfig=output, **more)["JobId"]

    def describe(self, kind, job):
        answer = getattr(self.aws, f"describe_fhir_{kind}_job")(DatastoreId=self.id, JobId=job)
        return answer[f"{kind.title()}JobProperties"]

    def finish(self, kind, job):
        self.aws.get_waiter(f"fhir_{kind}_job_completed").wait(DatastoreId=self.id, JobId=job, **QUICK)
        return self.describe(kind, job)

    def run(self, kind, **options):
        return self.finish(kind, self.start(kind, **options))

    def output(self, job, start=""):
        """The lines of the job's files whose names begin like this."""
        uri = (job.get("JobOutputDataConfig") or job["OutputDataConfig"])["S3Configuration"]["S3Uri"]
        files = self.s3.list_objects_v2(Bucket=self.bucket, Prefix=uri.split("/", 3)[3] + start).get("Contents", [])
        bodies = [self.s3.get_object(Bucket=self.bucket, Key=file["Key"])["Body"].read() for file in files]
        return [json.loads(line) for body in bodies for line in body.splitlines()]
