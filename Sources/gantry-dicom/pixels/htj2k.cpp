#include <malloc.h>
#include <openjph/ojph_arch.h>
#include <openjph/ojph_codestream.h>
#include <openjph/ojph_file.h>
#include <openjph/ojph_mem.h>
#include <openjph/ojph_params.h>
#include <openjph/ojph_version.h>

#include <algorithm>

#include "pixels/codecs.h"

namespace {

constexpr unsigned levelsMax = 5;
constexpr bool isOpenJPH09 = OPENJPH_VERSION_MAJOR == 0 && OPENJPH_VERSION_MINOR == 9;

struct StringFile : ojph::outfile_base {
  size_t write(const void* start, size_t count) override {
    bytes.append(static_cast<const char*>(start), count);
    return count;
  }

  std::string bytes;
};

// OpenJPH 0.9 reads the room after a row to decide whether a block is empty. Unless malloc clears that room, equal
// frames get different code streams.
struct ClearedAllocations {
  ClearedAllocations() { mallopt(M_PERTURB, 0xFF); }
  ~ClearedAllocations() { mallopt(M_PERTURB, 0); }
};

// Few enough that no band of the wavelet is empty. But with no level at all, OpenJPH 0.21 loses extreme values.
unsigned levelsFor(const PixelFormat& format) {
  unsigned levels = isOpenJPH09 ? 0 : 1;
  while (levels < levelsMax && std::min(format.rows, format.columns) >> levels > 1) levels++;
  return levels;
}

void describe(ojph::codestream& stream, const PixelFormat& format, bool isRGB) {
  auto size = stream.access_siz();
  size.set_image_extent(ojph::point(format.columns, format.rows));
  size.set_tile_size(ojph::size(format.columns, format.rows));
  size.set_num_components(format.samples);
  for (size_t component = 0; component < format.samples; component++) {
    size.set_component(component, ojph::point(1, 1), format.bitsStored, format.isSigned);
  }
  auto coding = stream.access_cod();
  coding.set_reversible(true);
  coding.set_color_transform(isRGB);
  coding.set_num_decomposition(levelsFor(format));
  coding.set_block_dims(64, 64);
  coding.set_progression_order("RPCL");
  stream.set_planar(false);
}

bool fitsBitsStored(SampleRange range, const PixelFormat& format) {
  const int32_t count = 1 << format.bitsStored, lowest = format.isSigned ? -count / 2 : 0;
  return lowest <= range.low && range.high < lowest + count;
}

// Such a frame is far from the known faults of OpenJPH 0.9, so it needs no trial decoding: see README.md.
bool isOrdinary(SampleRange range, const PixelFormat& format) {
  constexpr size_t wholeVectors = 8 << levelsMax;
  constexpr int32_t spreadMax = 1 << 14;
  return isOpenJPH09 && format.samples == 1 && format.bitsStored >= 8 && range.high - range.low < spreadMax &&
         format.columns % wholeVectors == 0 && format.rows % wholeVectors == 0;
}

std::string encode(std::string_view frame, const PixelFormat& format, bool isRGB) {
  StringFile file;
  file.bytes.reserve(frame.size() / 2);
  ojph::codestream stream;
  describe(stream, format, isRGB);
  {
    const ClearedAllocations cleared;
    stream.write_headers(&file);
  }
  ojph::ui32 component = 0;
  auto* line = stream.exchange(nullptr, component);
  for (size_t at = 0; at < format.rows * format.samples; at++) {
    format.getRow(frame, component, at / format.samples, line->i32);
    line = stream.exchange(line, component);
  }
  stream.flush();
  return std::move(file.bytes);
}

}  // namespace

std::optional<std::string> encodeHTJ2K(std::string_view frame, const PixelFormat& format, SampleRange range,
                                       bool isRGB) try {
  if (!fitsBitsStored(range, format)) return std::nullopt;
  std::string stream = encode(frame, format, isRGB);
  if (!isOrdinary(range, format) && decodeOwnHTJ2K(stream, format) != frame) return std::nullopt;
  return stream;
} catch (const std::runtime_error&) {
  return std::nullopt;
}

std::string decodeOwnHTJ2K(std::string_view bytes, const PixelFormat& format) try {
  ojph::mem_infile file;
  file.open(reinterpret_cast<const ojph::ui8*>(bytes.data()), bytes.size());
  ojph::codestream stream;
  stream.read_headers(&file);
  const auto size = stream.access_siz();
  if (size.get_num_components() != format.samples || size.get_recon_width(0) != format.columns ||
      size.get_recon_height(0) != format.rows) {
    throw mismatchedFrame();
  }
  stream.set_planar(false);
  stream.create();
  std::string frame(format.frameBytes(), 0);
  for (size_t at = 0; at < format.rows * format.samples; at++) {
    ojph::ui32 component = 0;
    const auto* line = stream.pull(component);
    format.putRow(frame, component, at / format.samples, line->i32, format.bitsAllocated);
  }
  return frame;
} catch (const std::runtime_error&) {
  throw damagedFrame();
}
