#pragma once

class DcmDataset;

// Takes the traces of its transfer out of a data set that was just read: group lengths, the groups 0 and 2, VRs that
// implicit encoding leaves open, and big-endian pixels.
void normalise(DcmDataset& set);
