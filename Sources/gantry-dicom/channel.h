// Messages to and from the service, over the socket that is the standard input.
#pragma once

#include <string>
#include <string_view>
#include <vector>

// Each part is a word or any bytes.
using Message = std::vector<std::string>;

// Both block, and end the process when the service has gone. Only one thread may use them at a time.
Message receiveMessage();
void sendMessage(const std::vector<std::string_view>& parts);
