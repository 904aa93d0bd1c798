#pragma once

#include <string>
#include <string_view>

class DcmElement;
class DcmItem;

// In DICOM's JSON model (PS3.18, annex F). A BulkDataURI is a path of tags and item numbers: "54000100/0/54001010".
std::string metadataOf(DcmItem& set);

// Null if the path names nothing.
DcmElement* elementAt(DcmItem& set, std::string_view path);
