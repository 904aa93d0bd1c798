// The plain functions of one digest, which OpenSSL 3 calls old: a context of theirs is a value that can be copied.
#define OPENSSL_SUPPRESS_DEPRECATED
#include <openssl/md5.h>
#include <openssl/sha.h>
