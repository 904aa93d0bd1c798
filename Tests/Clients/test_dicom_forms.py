"""Made-up instances in forms that the public files lack: extreme, sloppy, damaged and oversized ones."""

import concurrent.futures
import contextlib
import copy
import gzip
import io
import os
import signal
import struct
from pathlib import Path

import numpy
import PIL.Image
import pydicom
import pytest
import requests
from pydicom import uid
from pydicom.encaps import encapsulate, generate_frames, itemize_fragment

import one_node
from imaging_service import causes, file_of, series, serving, stow, uids
from waiting import until

pytestmark = pytest.mark.filterwarnings("ignore::UserWarning")
cluster = one_node.shared

NATIVE = uid.ExplicitVRLittleEndian


@pytest.fixture(scope="module")
def service(environment, tmp_path_factory):
    with serving(tmp_path_factory.mktemp("dicom-forms"), environment, instanceMiBMax=1) as service:
        yield service


def image(pixels, colour="MONOCHROME2"):
    [instance] = series()
    instance.set_pixel_data(pixels, colour, pixels.itemsize * 8)
    return instance


def changed(instance, syntax=None, **attributes):
    instance = copy.deepcopy(instance)
    instance.update(attributes)
    instance.file_meta.TransferSyntaxUID = syntax or instance.file_meta.TransferSyntaxUID
    return instance


def round_trip(service, instance, syntax=NATIVE):
    assert causes(stow(service.url, [instance])) == []
    return service.web.retrieve_instance(*uids(instance), (("application/dicom", syntax),))


def frames(service, instance, *numbers, syntax=NATIVE):
    return service.web.retrieve_instance_frames(*uids(instance), numbers, (("application/octet-stream", syntax),))


def jpeg(side=16, grey=77):
    PIL.Image.new("L", (side, side), grey).save(stream := io.BytesIO(), "JPEG")
    return stream.getvalue()


@pytest.mark.parametrize("shape", [(1, 1), (1, 70), (67, 2), (33, 65), (256, 256)])
@pytest.mark.parametrize(("low", "high"), [(0, 65535), (-32768, 32767), (-32768, -16385)])
def test_extreme_pixels_are_compressed_without_loss(service, shape, low, high):
    noise = numpy.random.default_rng(1).integers(low, high + 1, shape)
    patterns = [numpy.indices(shape).sum(0) % 2, noise % 2, noise % 50, noise * 0]
    pixels = numpy.stack([noise, *(numpy.where(mask, high, low) for mask in patterns)]).astype("i2" if low else "u2")
    stored = round_trip(service, sent := image(pixels), "*")
    assert stored.file_meta.TransferSyntaxUID == uid.HTJ2KLossless
    assert stored.pixel_array.tobytes() == round_trip(service, sent).PixelData == pixels.tobytes()
    assert round_trip(service, changed(stored, SOPInstanceUID=uid.generate_uid())).PixelData == pixels.tobytes()


def test_floats_and_stray_bits_stay_native_and_can_be_drawn(service):
    [floats] = series(BitsAllocated=32, FloatPixelData=numpy.arange(256, dtype="f4").tobytes())
    del floats.PixelData, floats.BitsStored, floats.HighBit, floats.PixelRepresentation
    for sent in floats, *series(BitsStored=8, HighBit=7):
        assert round_trip(service, sent, "*") == sent
        assert frames(service, sent, 1) == [sent.get("PixelData") or sent.FloatPixelData]
        address = "{}/studies/{}/series/{}/instances/{}/rendered".format(service.url, *uids(sent))
        picture = PIL.Image.open(io.BytesIO(requests.get(address, headers={"Accept": "image/png"}).content))
        assert (picture.format, picture.size, picture.getextrema()) == ("PNG", (16, 16), (0, 255))


def test_frames_of_single_bits_start_at_a_whole_byte(service):
    bits = numpy.random.default_rng(1).integers(0, 2, (3, 7, 5), "u1")
    sent = changed(image(bits), BitsAllocated=1, BitsStored=1, HighBit=0, PixelData=pydicom.pixels.pack_bits(bits))
    assert round_trip(service, sent).PixelData == sent.PixelData
    assert frames(service, sent, 1, 2, 3) == [pydicom.pixels.pack_bits(frame, pad=False) for frame in bits]


def test_fragments_are_joined_and_an_icon_is_decoded(service):
    icon = pydicom.Dataset()
    icon.set_pixel_data(numpy.zeros((8, 8), "u1"), "MONOCHROME2", 8)
    icon.add(pydicom.DataElement("PixelData", "OB", encapsulate([jpeg(8)]), is_undefined_length=True))
    pixels = encapsulate([jpeg(grey=1), jpeg(grey=2)], fragments_per_frame=3, has_bot=False)
    blank = image(numpy.zeros((2, 16, 16), "u1"))
    sent = changed(blank, uid.JPEGBaseline8Bit, PixelData=pixels, IconImageSequence=[icon])
    assert round_trip(service, sent).IconImageSequence[0].PixelData == bytes([77] * 64)
    assert frames(service, sent, 2, 1) == [b"\2" * 256, b"\1" * 256]


def test_a_video_is_one_frame(service):
    fragments = b"".join(map(itemize_fragment, [b"", b"a", b" film"]))
    sent = changed(*series(), uid.MPEG4HP41, NumberOfFrames=9000, PixelData=fragments)
    assert round_trip(service, sent, "*").NumberOfFrames == 9000
    assert frames(service, sent, 1, syntax="*") == [b"a film"]


def test_an_instance_is_the_same_in_every_transfer_syntax(service):
    sent = changed(image(numpy.arange(90, dtype="u1").reshape(5, 6, 3), "RGB"), PlanarConfiguration=1)
    item = pydicom.Dataset()
    item.private_block(0x11, "MADE UP", create=True).add_new(1, "LO", "odd")
    sent.private_block(0x11, "MADE UP", create=True).add_new(2, "SQ", [item])
    forms = [changed(sent, syntax) for syntax in (uid.ImplicitVRLittleEndian, uid.DeflatedExplicitVRLittleEndian)]
    assert causes(stow(service.url, [round_trip(service, sent, "*"), *forms])) == []
    forms[0][0x00111002][0][0x00111001].value = "odds"
    forms[1].PixelData = b"\1" + sent.PixelData[1:]
    [cause] = causes(stow(service.url, forms))
    assert cause.startswith("file 2: this instance is stored with other pixels")
    assert b"odds" in file_of(service.web.retrieve_instance(*uids(sent)))


@pytest.mark.parametrize(
    ("characters", "vr", "value", "expected"),
    [
        ("", "LO", "Müller".encode("latin-1"), ["Müller"]),
        ("", "LO", "Müller".encode(), ["Müller"]),
        ("iso-ir 144", "LO", "Иван".encode("iso8859-5"), ["Иван"]),
        ("ISO_IR 192", "LO", b"a\xff\xf4\x90\x80\x80b", ["a" + "\ufffd" * 5 + "b"]),
        ("GB18030", "LO", b"\x81\\\\a", ["乗", "a"]),
        ("\\ISO 2022 IR 87\\ISO 2022 IR 159", "PN", "=本^鷗".encode("iso2022_jp_2"), [{"Ideographic": "本^鷗"}]),
        ("\\ISO 2022 IR 58", "LO", b"\x1b$)A" + "张".encode("gb2312"), ["张"]),
        ("", "LT", b'"a\\b"\r\n\1', ['"a\\b"\r\n\1']),
        ("", "DS", rb" +01.\-.5\1.6e-005\\1,5\NaN\-\1e", [1, -0.5, 1.6e-5, None, "1,5", "NaN", "-", "1e"]),
        ("", "FD", struct.pack("<3d", numpy.nan, -numpy.inf, 0.1), ["NaN", "-Infinity", 0.1]),
    ],
)
def test_odd_values_become_valid_json(service, characters, vr, value, expected):
    [sent] = series(SpecificCharacterSet=characters)
    element = struct.pack("<HH2sH", 0x7FE1, 0x1001, vr.encode(), len(value)) + value
    assert causes(stow(service.url, [file_of(sent) + element])) == []
    assert service.web.retrieve_instance_metadata(*uids(sent))["7FE11001"] == {"vr": vr, "Value": expected}
    assert frames(service, sent, 1) == [sent.PixelData]


def bad_files():
    whole = image(numpy.arange(256, dtype="u1").reshape(16, 16))
    deflated = changed(whole, uid.DeflatedExplicitVRLittleEndian)
    sequence, item = struct.pack("<HH4si", 0xFFFA, 0xFFFA, b"SQ", -1), struct.pack("<HHi", 0xFFFE, 0xE000, -1)
    yield from [("empty", b""), ("gzip", gzip.compress(file_of(whole))), ("ZIP", b"PK\3\4"), ("not DICOM", b"text")]
    yield from (("cut", file_of(form)[:end]) for form in (whole, deflated) for end in (140, -256, -3))
    yield "cut", file_of(whole) + sequence
    yield "no pixel data", file_of(whole).partition(b"\x28\0\x10\0US")[0]
    [report] = series(SOPClassUID=uid.XRayRadiationDoseSRStorage, PixelData=b"")
    yield "no content", report
    yield "nested too deeply", file_of(whole) + (sequence + item) * 40_000
    yield "shorter than", changed(whole, NumberOfFrames=2)
    yield "more frames", changed(whole, Rows=8)
    yield "inflated file is larger than 1 MiB", changed(deflated, PixelData=bytes(2 << 20))
    yield "another size", changed(whole, uid.JPEGBaseline8Bit, PixelData=encapsulate([jpeg(8)]))
    for syntax in uid.RLELossless, uid.JPEG2000Lossless:
        [packed] = series(side=32)
        packed.compress(syntax)
        [frame] = generate_frames(packed.PixelData)
        yield "cut", file_of(packed)[:-8]
        yield "frame is cut", changed(packed, PixelData=encapsulate([frame[:-20]]))
        yield "frame is cut", changed(packed, PixelData=encapsulate([frame[:-200] + frame[-20:]]))
        yield "fewer frames", changed(packed, NumberOfFrames=2)
        yield "decoded pixel data is larger than 1 MiB", changed(packed, Rows=60_000, Columns=60_000)


def test_bad_files_are_refused_and_the_rest_of_their_batch_is_kept(service):
    expected, files = zip(*bad_files(), strict=True)
    [good] = series()
    for words, cause in zip(expected, causes(stow(service.url, [*files, good])), strict=True):
        assert words in cause
    assert frames(service, good, 1) == [good.PixelData]


def workers_of(service):
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            is_child = f"PPid:\t{service.process.pid}\n" in (process / "status").read_text()
            if is_child and b"gantry-dicom\0work\0" in (process / "cmdline").read_bytes():
                yield int(process.name)


def test_a_killed_worker_costs_no_request(service):
    for sent in series(3):
        assert round_trip(service, sent) == sent
        workers = list(workers_of(service))
        assert workers
        for worker in workers:
            os.kill(worker, signal.SIGKILL)


@pytest.mark.parametrize(("blow", "status"), [(signal.SIGSEGV, 409), (signal.SIGKILL, 500)])
def test_only_a_crash_is_blamed_on_the_file(service, blow, status):
    def struck():
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            answer = pool.submit(stow, service.url, series(side=256))
            while not answer.done():
                with contextlib.suppress(OSError):
                    for worker in workers_of(service):
                        os.kill(worker, blow)
        return answer.result().status_code

    assert until(struck, accepts=lambda found: found != 200) == status
    assert stow(service.url, series()).status_code == 200
