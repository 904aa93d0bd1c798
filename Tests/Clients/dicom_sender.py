"""Senders for the DICOM port."""

import contextlib
import subprocess

import pynetdicom
from pydicom.uid import CTImageStorage, ExplicitVRLittleEndian
from pynetdicom.pdu_primitives import UserIdentityNegotiation

CT = ((CTImageStorage, ExplicitVRLittleEndian),)


def host_and_port(address):
    host, port = address.rsplit(":", 1)
    return host.strip("[]"), int(port)


def identity(key):
    item = UserIdentityNegotiation()
    item.user_identity_type, item.positive_response_requested = 2, True
    item.primary_field, item.secondary_field = key.access_key.encode(), key.secret_key.encode()
    return item


@contextlib.contextmanager
def associated(address, contexts=CT, title="SCANNER", key=None, tls=None, watch=lambda event: None):
    device = pynetdicom.AE(title)
    device.acse_timeout = device.dimse_timeout = device.network_timeout = 120
    for context in contexts:
        device.add_requested_context(*context)
    options = {"ext_neg": key and [identity(key)], "tls_args": tls and (tls, "localhost")}
    link = device.associate(*host_and_port(address), evt_handlers=[(pynetdicom.evt.EVT_PDU_RECV, watch)], **options)
    try:
        yield link
    finally:
        link.release()


def sent(address, instance, **options):
    """The status of a C-STORE, or what became of its association."""
    received = []
    with associated(address, watch=lambda event: received.append(event.pdu), **options) as link:
        # pynetdicom takes a very quick rejection for a failed connection.
        if received and isinstance(received[0], pynetdicom.pdu.A_ASSOCIATE_RJ):
            return {1: "never", 2: "later"}[received[0].result]
        return link.send_c_store(instance).Status if link.is_established else "closed"


def dcmtk(tool, address, *words):
    """pynetdicom has programs of the same names, which may come first on the path."""
    subprocess.run([f"/usr/bin/{tool}", *map(str, host_and_port(address)), *words], check=True, timeout=180)
