"""`gantry imaging` with a document store of its own, and made-up DICOM instances."""

import contextlib
import io
import json
import types

import boto3
import botocore.config
import numpy
import pydicom
import requests
from dicomweb_client import DICOMwebClient
from pydicom.uid import generate_uid

import document_service
from background import started

DEFAULT_DATASTORE = "0" * 31 + "1"


def imaging_client(url):
    config = botocore.config.Config(retries={"total_max_attempts": 1}, inject_host_prefix=False)
    keys = {"aws_access_key_id": document_service.KEY, "aws_secret_access_key": document_service.KEY}
    return boto3.client("medical-imaging", "us-east-1", endpoint_url=url, config=config, **keys)


@contextlib.contextmanager
def imaging(folder, environment, documents, **settings):
    """A second call with the same folder serves the same images."""
    own = {"endpoint": environment["AWS_ENDPOINT_URL"], "documents": documents.url, "table": f"{folder.name}-images"}
    ports = {"listen": "127.0.0.1:0", "dicom": "127.0.0.1:0"}
    (folder / "imaging.yaml").write_text(json.dumps(own | ports | settings))
    with started(folder, environment, "imaging", "--config", "imaging.yaml", "--json") as process:
        line = json.loads(process.stdout.readline())
        url = line["endpoint"]
        clients = {"web": DICOMwebClient(url), "aws": imaging_client(url), "s3": documents.s3}
        yield types.SimpleNamespace(url=url, dicom=line.get("dicom"), process=process, documents=documents, **clients)


@contextlib.contextmanager
def serving(folder, environment, **settings):
    with (
        document_service.serving(folder, environment) as documents,
        imaging(folder, environment, documents, **settings) as service,
    ):
        yield service


def series(count=1, side=16, **attributes):
    """CT slices of noise. They have a new study, unless `attributes` name one."""
    common = {"SOPClassUID": pydicom.uid.CTImageStorage, "Modality": "CT", "SpecificCharacterSet": "ISO_IR 192"}
    common |= {"StudyInstanceUID": generate_uid(), "SeriesInstanceUID": generate_uid(), "StudyDate": "20240115"}
    common |= {"PatientID": "P1", "PatientName": "Test^One"}
    instances = [pydicom.Dataset() for _ in range(count)]
    for number, instance in enumerate(instances, 1):
        pixels = numpy.random.default_rng(number).integers(-1024, 3072, (side, side), "int16")
        instance.set_pixel_data(pixels, "MONOCHROME2", 16)
        instance.update(common | {"InstanceNumber": number} | attributes)
        instance.preamble = bytes(128)
    return instances


def rejection(*instances, code="113037"):
    """A note that rejects these instances of one study."""

    def dataset(**attributes):
        made = pydicom.Dataset()
        made.update(attributes)
        return made

    def reference(instance):
        return [dataset(ReferencedSOPClassUID=instance.SOPClassUID, ReferencedSOPInstanceUID=instance.SOPInstanceUID)]

    first = instances[0]
    keywords = ("PatientID", "PatientName", "PatientBirthDate", "AccessionNumber", "StudyInstanceUID")
    note = dataset(**{keyword: first.get(keyword) for keyword in keywords}, Modality="KO", ValueType="CONTAINER")
    note.SOPClassUID = pydicom.uid.KeyObjectSelectionDocumentStorage
    note.SeriesInstanceUID, note.SOPInstanceUID = generate_uid(), generate_uid()
    note.ConceptNameCodeSequence = [dataset(CodeValue=code, CodingSchemeDesignator="DCM", CodeMeaning="Rejected")]
    note.ContentSequence = [dataset(ValueType="IMAGE", ReferencedSOPSequence=reference(each)) for each in instances]
    parts = [dataset(SeriesInstanceUID=one.SeriesInstanceUID, ReferencedSOPSequence=reference(one)) for one in instances]
    evidence = dataset(StudyInstanceUID=first.StudyInstanceUID, ReferencedSeriesSequence=parts)
    note.CurrentRequestedProcedureEvidenceSequence = [evidence]
    note.file_meta = pydicom.dataset.FileMetaDataset()
    note.file_meta.TransferSyntaxUID = pydicom.uid.ExplicitVRLittleEndian
    return note


def file_of(instance):
    file = io.BytesIO()
    instance.save_as(file, enforce_file_format=True)
    return file.getvalue()


def uids(instance):
    return instance.StudyInstanceUID, instance.SeriesInstanceUID, instance.SOPInstanceUID


MULTIPART = {"Content-Type": 'multipart/related; type="application/dicom"; boundary=next-file'}


def multipart(files):
    """Takes bytes or instances."""
    for file in files:
        yield b"--next-file\r\nContent-Type: application/dicom\r\n\r\n"
        yield (file if isinstance(file, bytes) else file_of(file)) + b"\r\n"
    yield b"--next-file--\r\n"


def stow(url, files, **options):
    return requests.post(f"{url}/studies", b"".join(multipart(files)), headers=MULTIPART, timeout=300, **options)


def causes(answer):
    """Of the files that STOW-RS has refused."""
    return [item["00000902"]["Value"][0] for item in answer.json().get("00081198", {}).get("Value", [])]
