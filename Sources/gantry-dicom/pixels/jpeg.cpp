#include <dcmtk/dcmdata/dccodec.h>
#include <dcmtk/dcmdata/dcdatset.h>
#include <dcmtk/dcmjpeg/djdecode.h>
#include <dcmtk/dcmjpls/djdecode.h>

#include "elements.h"
#include "pixels/codecs.h"
#include "pixels/fragments.h"

namespace {

// The markers SOF0 to SOF15 (T.81, table B.1), and that of JPEG-LS.
bool startsFrame(unsigned marker) {
  return marker == 0xF7 || (marker >> 4 == 0xC && marker != 0xC4 && marker != 0xC8 && marker != 0xCC);
}

// DCMTK decodes a picture of another size without a word, so we look at the frame's header (T.81, B.2.2).
size_t checkedPrecision(std::string_view stream, const PixelFormat& format) {
  const auto byte = [&](size_t at) -> size_t { return uint8_t(stream[at]); };
  const auto word = [&](size_t at) { return byte(at) << 8 | byte(at + 1); };
  for (size_t at = 2; at + 10 <= stream.size();) {
    if (byte(at) != 0xFF || byte(at + 1) == 0xFF) {
      at++;
    } else if (!startsFrame(byte(at + 1))) {
      at += 2 + word(at + 2);
    } else {
      const size_t precision = byte(at + 4), rows = word(at + 5), columns = word(at + 7), samples = byte(at + 9);
      // 0 says that the number of rows comes later.
      if ((rows != 0 && rows != format.rows) || columns != format.columns || samples != format.samples) {
        throw mismatchedFrame();
      }
      return precision;
    }
  }
  throw damagedFrame();
}

void describe(DcmDataset& set, const PixelFormat& format) {
  set.putAndInsertUint16(DCM_Rows, format.rows);
  set.putAndInsertUint16(DCM_Columns, format.columns);
  set.putAndInsertUint16(DCM_SamplesPerPixel, format.samples);
  set.putAndInsertUint16(DCM_BitsAllocated, format.bitsAllocated);
  set.putAndInsertUint16(DCM_BitsStored, format.bitsAllocated);
  set.putAndInsertUint16(DCM_HighBit, format.bitsAllocated - 1);
  set.putAndInsertUint16(DCM_PixelRepresentation, 0);
  set.putAndInsertString(DCM_PhotometricInterpretation, format.samples == 1 ? "MONOCHROME2" : "RGB");
}

bool hasDecoder(const std::string& syntax) {
  DJDecoderRegistration::registerCodecs(EDC_never, EUC_never, EPC_colorByPixel);
  DJLSDecoderRegistration::registerCodecs(EJLSUC_never, EJLSPC_colorByPixel);
  return DcmCodecList::canChangeCoding(DcmXfer(syntax.c_str()).getXfer(), EXS_LittleEndianExplicit);
}

}  // namespace

void checkJPEG(std::string_view stream, const PixelFormat& format, const std::string& syntax) {
  if (hasDecoder(syntax)) decodeJPEG(stream, format, syntax);
}

// DCMTK's decoders change attributes, so they get a data set of their own.
std::string decodeJPEG(std::string_view stream, const PixelFormat& format, const std::string& syntax) {
  if (!hasDecoder(syntax)) {
    throw unsupported("this kind of JPEG cannot be decoded; ask for the stored transfer syntax");
  }
  const size_t precision = checkedPrecision(stream, format);
  PixelFormat decoded = format;
  decoded.bitsAllocated = precision > 8 ? 16 : 8;
  decoded.isPlanar = false;
  DcmDataset set;
  describe(set, decoded);
  putFragments(set, {std::string(stream)}, DcmXfer(syntax.c_str()).getXfer());
  if (set.chooseRepresentation(EXS_LittleEndianExplicit, nullptr).bad()) throw damagedFrame();
  const auto frame = bytesOf(*findElement(set, DCM_PixelData));
  if (frame.size() < decoded.frameBytes() || precision > format.bitsAllocated) throw mismatchedFrame();
  return decoded.converted(frame, format, precision);
}
