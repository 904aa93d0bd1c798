#include <openjpeg.h>

#include <algorithm>
#include <memory>
#include <vector>

#include "pixels/codecs.h"
#include "text.h"

namespace {

template <typename Object>
using Owned = std::unique_ptr<Object, void (*)(Object*)>;

struct Source {
  static OPJ_SIZE_T read(void* target, OPJ_SIZE_T count, void* source) {
    auto& [bytes, at] = *static_cast<Source*>(source);
    if (at >= bytes.size()) return -1;
    return skip(bytes.copy(static_cast<char*>(target), count, at), source);
  }

  static OPJ_OFF_T skip(OPJ_OFF_T count, void* source) {
    static_cast<Source*>(source)->at += count;
    return count;
  }

  static OPJ_BOOL seek(OPJ_OFF_T at, void* source) {
    static_cast<Source*>(source)->at = at;
    return true;
  }

  std::string_view bytes;
  size_t at = 0;
};

// Has read the header, and found that it fits the format.
class Decoder {
 public:
  Decoder(std::string_view bytes, const PixelFormat& format) : source{bytes} {
    // DICOM forbids the JP2 wrapper, but some devices send it.
    codec.reset(opj_create_decompress(startsWith(bytes, "\xFF\x4F") ? OPJ_CODEC_J2K : OPJ_CODEC_JP2));
    if (!codec || !stream) throw std::bad_alloc();
    opj_stream_set_user_data(stream.get(), &source, nullptr);
    opj_stream_set_user_data_length(stream.get(), bytes.size());
    opj_stream_set_read_function(stream.get(), Source::read);
    opj_stream_set_skip_function(stream.get(), Source::skip);
    opj_stream_set_seek_function(stream.get(), Source::seek);
    readHeader();
    if (image->numcomps != format.samples || image->x1 - image->x0 != format.columns ||
        image->y1 - image->y0 != format.rows) {
      throw mismatchedFrame();
    }
  }

  const opj_image_t& decode() {
    if (!opj_decode(codec.get(), stream.get(), image.get())) throw damagedFrame();
    return *image;
  }

  // This follows the lengths of tiles and packets, at a fraction of the cost of the whole picture.
  void decodeLastPixel() {
    const auto& coarsest = image->comps[image->numcomps - 1];
    const int32_t left = image->x1 - coarsest.dx, top = image->y1 - coarsest.dy;
    if (!opj_set_decode_area(codec.get(), image.get(), left, top, image->x1, image->y1)) throw damagedFrame();
    decode();
  }

 private:
  void readHeader() {
    opj_dparameters_t parameters;
    opj_set_default_decoder_parameters(&parameters);
    parameters.flags |= OPJ_DPARAMETERS_IGNORE_PCLR_CMAP_CDEF_FLAG;
    opj_image_t* header = nullptr;
    const bool isRead =
        opj_setup_decoder(codec.get(), &parameters) && opj_read_header(stream.get(), codec.get(), &header);
    image.reset(header);
    if (!isRead) throw damagedFrame();
  }

  Source source;
  Owned<opj_stream_t> stream{opj_stream_create(16 << 10, true), opj_stream_destroy};
  Owned<opj_codec_t> codec{nullptr, opj_destroy_codec};
  Owned<opj_image_t> image{nullptr, opj_image_destroy};
};

}  // namespace

void checkJPEG2000(std::string_view stream, const PixelFormat& format) { Decoder(stream, format).decodeLastPixel(); }

std::string decodeJPEG2000(std::string_view stream, const PixelFormat& format) {
  Decoder decoder(stream, format);
  const auto& image = decoder.decode();
  std::string frame(format.frameBytes(), 0);
  std::vector<int32_t> values(format.columns);
  for (size_t component = 0; component < format.samples; component++) {
    const auto& plane = image.comps[component];
    if (!plane.data || plane.w == 0 || plane.h == 0) throw damagedFrame();
    if (plane.prec > format.bitsAllocated) throw mismatchedFrame();
    // A subsampled component repeats its values.
    for (uint32_t row = 0; row < format.rows; row++) {
      const int32_t* line = plane.data + size_t(plane.w) * std::min(row / plane.dy, plane.h - 1);
      for (uint32_t at = 0; at < values.size(); at++) values[at] = line[std::min(at / plane.dx, plane.w - 1)];
      format.putRow(frame, component, row, values.data(), plane.prec);
    }
  }
  return frame;
}
