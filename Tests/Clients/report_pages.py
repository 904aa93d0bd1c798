"""Made-up reports as scans and PDFs."""

import io
import textwrap

from PIL import Image, ImageDraw, ImageFont


def page(text):
    """Clean print of 10 points at 300 dpi."""
    lines = [line for paragraph in text.split("\n") for line in textwrap.wrap(paragraph, 80) or [""]]
    image = Image.new("L", (1900, 200 + 60 * len(lines)), 255)
    ImageDraw.Draw(image).text((100, 100), "\n".join(lines), font=ImageFont.load_default(42), fill=0, spacing=16)
    return image


def scan(kind, first, *more):
    file = io.BytesIO()
    first.save(file, kind, **({"save_all": True, "append_images": more} if more else {}))
    return file.getvalue()


def pdf(*pages):
    """A page is a line of text, and an image or None. poppler does without the table of offsets."""

    def stream(members, data):
        return b"<<%s/Length %d>>stream\n%s\nendstream" % (members, len(data), data)

    kids = b" ".join(b"%d 0 R" % (3 + 3 * number) for number in range(len(pages)))
    objects = [b"<</Type/Catalog/Pages 2 0 R>>", b"<</Type/Pages/Count %d/Kids[%s]>>" % (len(pages), kids)]
    for text, image in pages:
        shown, own = image or Image.new("L", (1, 1), 255), len(objects) + 1
        drawing = b"BT /F 10 Tf 20 130 Td (%s) Tj ET %d 0 0 %d 0 0 cm /I Do"
        picture = b"/Subtype/Image/ColorSpace/DeviceGray/BitsPerComponent 8/Filter/DCTDecode/Width %d/Height %d"
        objects += [
            b"<</Type/Page/Parent 2 0 R/MediaBox[0 0 792 150]/Contents %d 0 R/Resources<</XObject<</I %d 0 R>>"
            b"/Font<</F<</Type/Font/Subtype/Type1/BaseFont/Helvetica>>>>>>>>" % (own + 1, own + 2),
            stream(b"", drawing % (text.encode(), shown.width // 4 + 1, shown.height // 4 + 1)),
            stream(picture % shown.size, scan("JPEG", shown)),
        ]
    body = b"".join(b"%d 0 obj\n%s\nendobj\n" % numbered for numbered in enumerate(objects, 1))
    return b"%PDF-1.4\n" + body + b"trailer\n<</Root 1 0 R>>\n%%EOF\n"
