#include "writing.h"

#include <dcmtk/dcmdata/dcdeftag.h>
#include <dcmtk/dcmdata/dcmetinf.h>
#include <dcmtk/dcmdata/dcostrma.h>

#include <limits>

#include "refusal.h"

namespace {

// Made from a UUID (PS3.5 B.2). DCMTK's own changes with its version.
constexpr char implementationUID[] = "2.25.267535655297424539293842035394037365172";

class StringConsumer : public DcmConsumer {
 public:
  explicit StringConsumer(std::string& bytes) : bytes(bytes) {}

  OFBool good() const override { return true; }
  OFCondition status() const override { return EC_Normal; }
  OFBool isFlushed() const override { return true; }
  offile_off_t avail() const override { return std::numeric_limits<int32_t>::max(); }
  void flush() override {}

  offile_off_t write(const void* start, offile_off_t count) override {
    bytes.append(static_cast<const char*>(start), count);
    return count;
  }

 private:
  std::string& bytes;
};

struct ConsumerStream : DcmOutputStream {
  explicit ConsumerStream(DcmConsumer& consumer) : DcmOutputStream(&consumer) {}
};

}  // namespace

std::string fileHeader(const std::string& classUID, const std::string& instanceUID, const std::string& syntaxUID) {
  const Uint8 version[] = {0, 1};
  DcmMetaInfo header;
  header.putAndInsertUint8Array(DCM_FileMetaInformationVersion, version, sizeof version);
  header.putAndInsertOFStringArray(DCM_MediaStorageSOPClassUID, classUID);
  header.putAndInsertOFStringArray(DCM_MediaStorageSOPInstanceUID, instanceUID);
  header.putAndInsertOFStringArray(DCM_TransferSyntaxUID, syntaxUID);
  header.putAndInsertString(DCM_ImplementationClassUID, implementationUID);
  header.computeGroupLengthAndPadding(EGL_withGL, EPD_noChange, EXS_LittleEndianExplicit);
  std::string bytes;
  appendEncoded(header, EXS_LittleEndianExplicit, bytes);
  return bytes;
}

void appendEncoded(DcmObject& object, E_TransferSyntax syntax, std::string& bytes) {
  StringConsumer consumer(bytes);
  ConsumerStream stream(consumer);
  object.transferInit();
  const OFCondition result = object.write(stream, syntax, EET_ExplicitLength, nullptr);
  object.transferEnd();
  if (result.bad()) throw damaged("the attributes cannot be encoded");
  stream.flush();
}
