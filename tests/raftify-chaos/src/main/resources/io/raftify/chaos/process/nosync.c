/* Preloaded into a member as the control of the power cuts: every sync claims to be done, and is not. */
#include <stddef.h>

int fsync(int fd) { (void)fd; return 0; }
int fdatasync(int fd) { (void)fd; return 0; }
int msync(void *addr, size_t length, int flags) { (void)addr; (void)length; (void)flags; return 0; }
