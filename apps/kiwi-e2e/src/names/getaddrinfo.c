// A resolver for LD_PRELOAD. One in JavaScript would miss the queue of Node.js's threads.
// The file $TEST_NAMES/NAME has a delay in ms and the addresses. Without any, the name fails.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

int getaddrinfo(const char *name, const char *service, const struct addrinfo *hints,
                struct addrinfo **result) {
  __typeof__(getaddrinfo) *real = dlsym(RTLD_NEXT, "getaddrinfo");
  char path[4096], address[64];
  snprintf(path, sizeof path, "%s/%s", getenv("TEST_NAMES"), name);
  FILE *file = fopen(path, "re");
  if (file == NULL) return EAI_NONAME;
  int delay_ms = 0, status = EAI_AGAIN;
  if (fscanf(file, "%d", &delay_ms) == 1) usleep(delay_ms * 1000);
  while (fscanf(file, "%63s", address) == 1) {
    if ((status = real(address, service, hints, result)) != 0) break;
    while (*result != NULL) result = &(*result)->ai_next;
  }
  fclose(file);
  return status;
}
