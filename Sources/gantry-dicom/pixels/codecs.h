// The libraries' codecs, for one frame at a time. Failures throw a Refusal.
#pragma once

#include <optional>

#include "pixels/format.h"
#include "refusal.h"

// Nothing if the frame would not come back exactly. The range is the frame's own.
std::optional<std::string> encodeHTJ2K(std::string_view frame, const PixelFormat& format, SampleRange range,
                                       bool isRGB);
// Only for what `encodeHTJ2K` made. OpenJPH is quicker than OpenJPEG, but knows fewer options.
std::string decodeOwnHTJ2K(std::string_view stream, const PixelFormat& format);

// These refuse a code stream that is damaged, or that contradicts the format.
void checkJPEG(std::string_view stream, const PixelFormat& format, const std::string& syntax);
void checkJPEG2000(std::string_view stream, const PixelFormat& format);

std::string decodeJPEG(std::string_view stream, const PixelFormat& format, const std::string& syntax);
std::string decodeJPEG2000(std::string_view stream, const PixelFormat& format);
std::string decodeRLE(std::string_view stream, const PixelFormat& format);

inline Refusal damagedFrame() { return damaged("a compressed frame is cut or damaged"); }
inline Refusal mismatchedFrame() { return damaged("a compressed frame has another size than the attributes say"); }
