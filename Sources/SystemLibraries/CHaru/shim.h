#include <hpdf.h>
#include <hpdf_font.h>
