// glibc 2.35 gave hypot and hypotf new symbol versions, and a program that links them does not start on 2.34.
// The same functions have had second names since 2.27, on amd64 and arm64 alike.
// <math.h> stays out: it would declare our two as visible to shared libraries.
double hypotf64(double x, double y);
float hypotf32(float x, float y);

__attribute__((visibility("hidden"))) double hypot(double x, double y) { return hypotf64(x, y); }
__attribute__((visibility("hidden"))) float hypotf(float x, float y) { return hypotf32(x, y); }
