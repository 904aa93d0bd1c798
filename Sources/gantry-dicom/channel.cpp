#include "channel.h"

#include <endian.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <cstdlib>

namespace {

// A request has three parts for each attribute that it replaces.
constexpr uint32_t partsMax = 4096;
// Smaller parts leave together, so that the service wakes once for them.
constexpr size_t gatheredBytesMax = 32 << 10;

template <typename Step>
void moveBytes(size_t count, Step step) {
  for (size_t done = 0; done < count;) {
    const ssize_t moved = step(done);
    if (moved < 0 && errno == EINTR) continue;
    if (moved <= 0) std::_Exit(moved == 0 ? EXIT_SUCCESS : EXIT_FAILURE);
    done += moved;
  }
}

void receiveBytes(char* bytes, size_t count) {
  moveBytes(count, [&](size_t done) { return recv(STDIN_FILENO, bytes + done, count - done, MSG_WAITALL); });
}

void sendBytes(std::string_view bytes) {
  moveBytes(bytes.size(),
            [&](size_t done) { return send(STDIN_FILENO, bytes.data() + done, bytes.size() - done, MSG_NOSIGNAL); });
}

uint32_t receiveNumber() {
  uint32_t number = 0;
  receiveBytes(reinterpret_cast<char*>(&number), sizeof number);
  return le32toh(number);
}

void appendNumber(uint32_t number, std::string& bytes) {
  number = htole32(number);
  bytes.append(reinterpret_cast<const char*>(&number), sizeof number);
}

}  // namespace

Message receiveMessage() {
  const uint32_t count = receiveNumber();
  if (count == 0 || count > partsMax) std::_Exit(EXIT_FAILURE);
  Message parts(count);
  for (auto& part : parts) {
    part.resize(receiveNumber());
    receiveBytes(part.data(), part.size());
  }
  return parts;
}

void sendMessage(const std::vector<std::string_view>& parts) {
  std::string gathered;
  appendNumber(parts.size(), gathered);
  for (const auto part : parts) {
    appendNumber(part.size(), gathered);
    if (part.size() <= gatheredBytesMax) {
      gathered += part;
      continue;
    }
    sendBytes(gathered);
    sendBytes(part);
    gathered.clear();
  }
  sendBytes(gathered);
}
