#include "channel.h"
#include "modes.h"

int runWork(const Arguments&) {
  for (;;) {
    receiveMessage();
    sendMessage({"unsupported", "the codec does not know this request"});
  }
}
