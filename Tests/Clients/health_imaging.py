"""A datastore of HealthImaging, as boto3 shows it."""

import gzip
import json

from document_service import new_bucket
from imaging_service import file_of, stow
from waiting import until

ROLE = "arn:aws:iam::000000000000:role/import"


class Datastore:
    def __init__(self, aws, s3):
        self.aws, self.s3, self.bucket = aws, s3, new_bucket(s3)
        self.id = aws.create_datastore()["datastoreId"]

    def __getattr__(self, operation):
        return lambda **arguments: getattr(self.aws, operation)(datastoreId=self.id, **arguments)

    def add(self, instances):
        """Returns the image set of the last one."""
        assert stow(f"{self.aws.meta.endpoint_url}/datastore/{self.id}", instances).status_code == 200
        return self.search()[0]["imageSetId"]

    def search(self, size=50, **criteria):
        pages = self.aws.get_paginator("search_image_sets").paginate(
            datastoreId=self.id, searchCriteria=criteria, PaginationConfig={"PageSize": size}
        )
        return list(pages.search("imageSetsMetadataSummaries"))

    def metadata(self, image_set, **version):
        answer = self.get_image_set_metadata(imageSetId=image_set, **version)
        assert (answer["contentType"], answer["contentEncoding"]) == ("application/json", "gzip")
        return json.loads(gzip.decompress(answer["imageSetMetadataBlob"].read()))

    def frame(self, image_set, frame):
        return self.get_image_frame(imageSetId=image_set, imageFrameInformation={"imageFrameId": frame})

    def version(self, image_set):
        return self.get_image_set(imageSetId=image_set)["versionId"]

    def update(self, image_set, updatable=None, removable=None, revert=None, **more):
        parts = {"updatableAttributes": updatable, "removableAttributes": removable}
        blobs = {name: json.dumps({"SchemaVersion": 1.1} | part) for name, part in parts.items() if part}
        updates = {"revertToVersionId": revert} if revert else {"DICOMUpdates": blobs}
        more.setdefault("latestVersionId", self.version(image_set))
        return self.update_image_set_metadata(imageSetId=image_set, updateImageSetMetadataUpdates=updates, **more)

    def copy(self, source, subset=None, into=None, **more):
        """Returns the image set that has the copies."""
        information = {"sourceImageSet": {"latestVersionId": self.version(source)}}
        if subset:
            information["sourceImageSet"]["DICOMCopies"] = {"copiableAttributes": json.dumps(subset)}
        if into:
            information["destinationImageSet"] = {"imageSetId": into, "latestVersionId": self.version(into)}
        answer = self.copy_image_set(sourceImageSetId=source, copyImageSetInformation=information, **more)
        return answer["destinationImageSetProperties"]["imageSetId"]

    def upload(self, files, **options):
        for key, file in files.items():
            body = file if isinstance(file, bytes) else file_of(file)
            self.s3.put_object(Bucket=self.bucket, Key=key, Body=body, **options)

    def start(self, **more):
        folders = {"inputS3Uri": f"s3://{self.bucket}/in", "outputS3Uri": f"s3://{self.bucket}/out/"}
        return self.start_dicom_import_job(**{"dataAccessRoleArn": ROLE} | folders | more)["jobId"]

    def job(self, job):
        return self.get_dicom_import_job(jobId=job)["jobProperties"]

    def ended(self, job):
        return until(lambda: self.job(job), accepts=lambda properties: "endedAt" in properties)

    def output(self, job):
        """The summary, the imported keys, and the exceptions by key."""
        folder = f"out/{self.id}-DicomImport-{job}/"
        assert self.ended(job)["outputS3Uri"] == f"s3://{self.bucket}/{folder}"
        (manifest,), successes, failures = (
            list(map(json.loads, self.s3.get_object(Bucket=self.bucket, Key=folder + name)["Body"].iter_lines()))
            for name in ("job-output-manifest.json", "SUCCESS/success.ndjson", "FAILURE/failure.ndjson")
        )
        summary = manifest["jobSummary"]
        counts = [summary[f"numberOf{name}"] for name in ("ImportedFiles", "FilesWithCustomerError", "ScannedFiles")]
        assert counts == [len(successes), len(failures), len({line["inputFile"] for line in successes + failures})]
        return summary, [line["inputFile"] for line in successes], {f["inputFile"]: f["exception"] for f in failures}
