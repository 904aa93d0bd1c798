#include "reading.h"

#include <dcmtk/dcmdata/dcistrmb.h>
#include <dcmtk/dcmdata/dcmetinf.h>
#include <dcmtk/dcmdata/dcuid.h>
#define ZLIB_CONST
#include <zlib.h>

#include "elements.h"
#include "normalising.h"
#include "refusal.h"
#include "syntax.h"
#include "text.h"

namespace {

// DCMTK's parser recurses without a limit. This stream runs dry before the stack does.
class MemoryStream : public DcmInputBufferStream {
 public:
  explicit MemoryStream(std::string_view bytes) {
    if (!bytes.empty()) setBuffer(bytes.data(), bytes.size());
    setEos();
  }

  offile_off_t avail() override {
    isTooDeep |= stackStart - static_cast<char*>(__builtin_frame_address(0)) > stackBytesMax;
    return isTooDeep ? 0 : DcmInputBufferStream::avail();
  }

  bool isTooDeep = false;

 private:
  static constexpr ptrdiff_t stackBytesMax = 1 << 20;
  const char* stackStart = static_cast<char*>(__builtin_frame_address(0));
};

void requireDICOM(std::string_view file) {
  if (file.empty()) throw damaged("the file is empty");
  if (file.size() > DCM_PreambleLen && startsWith(file.substr(DCM_PreambleLen), DCM_Magic)) return;
  constexpr std::pair<const char*, const char*> others[] = {{"PK\3\4", "a ZIP archive; unpack it first"},
                                                            {"\x1F\x8B", "packed by gzip; unpack it first"},
                                                            {"%PDF", "a PDF document"},
                                                            {"\xFF\xD8\xFF", "a JPEG picture"},
                                                            {"\x89PNG", "a PNG picture"}};
  for (const auto& [start, name] : others) {
    if (startsWith(file, start)) throw damaged(std::string("the file is not DICOM, but ") + name);
  }
  // An instance has its UID in group 8, so its first group is no higher, in either byte order.
  if (file.size() < 8 || Uint8(file[0]) + Uint8(file[1]) > 8) throw damaged("the file is not DICOM");
}

// Takes the preamble and the meta header off the file. Returns the syntax that they name, if any.
std::string takeHeader(std::string_view& file) {
  dcmIgnoreFileMetaInformationGroupLength.set(true);
  MemoryStream stream(file);
  DcmMetaInfo header;
  header.transferInit();
  if (header.read(stream).bad()) throw damaged("the meta header is cut or damaged");
  if (findText(header, DCM_MediaStorageSOPClassUID) == UID_MediaStorageDirectoryStorage) {
    throw unsupported("the file is a DICOMDIR; send the files that it lists");
  }
  file.remove_prefix(stream.tell());
  return findText(header, DCM_TransferSyntaxUID);
}

// DCMTK's own filter has no bound, and takes a cut stream for a whole one.
std::string inflated(std::string_view bytes, size_t bytesMax) {
  z_stream stream = {};
  if (inflateInit2(&stream, -MAX_WBITS) != Z_OK) throw std::bad_alloc();
  const std::unique_ptr<z_stream, decltype(&inflateEnd)> owner(&stream, inflateEnd);
  stream.next_in = reinterpret_cast<const Bytef*>(bytes.data());
  stream.avail_in = bytes.size();
  std::string result;
  for (int status = Z_OK; status != Z_STREAM_END;) {
    char piece[64 << 10];
    stream.next_out = reinterpret_cast<Bytef*>(piece);
    stream.avail_out = sizeof piece;
    status = inflate(&stream, Z_NO_FLUSH);
    if (status != Z_OK && status != Z_STREAM_END) throw damaged("the deflated data is cut or damaged");
    requireAtMost(bytesMax, stream.total_out, "the inflated file");
    result.append(piece, sizeof piece - stream.avail_out);
  }
  return result;
}

// Some devices name the wrong encoding. Some put other things into a UN than the dictionary says.
std::unique_ptr<DcmDataset> readSet(std::string_view bytes, E_TransferSyntax named) {
  for (const auto& [encoding, convertsUN] : {std::pair(named, true), {EXS_Unknown, true}, {named, false}}) {
    dcmEnableUnknownVRConversion.set(convertsUN);
    auto set = std::make_unique<DcmDataset>();
    if (readWhole(*set, bytes, encoding)) return set;
  }
  throw damaged("the file is cut or damaged: an attribute is incomplete");
}

}  // namespace

bool readWhole(DcmObject& object, std::string_view bytes, E_TransferSyntax encoding) {
  MemoryStream stream(bytes);
  object.transferInit();
  bool isWhole = object.read(stream, encoding).good() && stream.eos();
  if (stream.isTooDeep) throw tooLarge("the sequences are nested too deeply");
  // DCMTK reports success if the bytes end right after the header of a sequence.
  for (const auto* child : childrenOf<DcmObject>(object)) {
    isWhole &= child->transferState() != ERW_init || child->getLengthField() == 0;
  }
  object.transferEnd();
  return isWhole;
}

Instance readInstance(std::string_view file, size_t bytesMax) {
  requireDICOM(file);
  const std::string syntax = takeHeader(file);
  const E_TransferSyntax encoding = syntax.empty() ? EXS_Unknown : encodingOf(syntax);
  const bool isDeflated = syntax == UID_DeflatedExplicitVRLittleEndianTransferSyntax;
  auto set = isDeflated ? readSet(inflated(file, bytesMax), encoding) : readSet(file, encoding);
  normalise(*set);
  if (set->card() == 0) throw damaged("the file is cut, or is not DICOM: it has no attributes");
  return {std::move(set), syntax.empty() ? explicitSyntax : syntax};
}
