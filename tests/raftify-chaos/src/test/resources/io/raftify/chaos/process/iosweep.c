/*
 * Fails the n-th file operation below $IO_SWEEP_ROOT/disk<k>/, or applies Windows' file rules there. Each disk k is
 * controlled through its own record in $IO_SWEEP_ROOT/control; SweptDisk.java has the same layout.
 */
#undef _FORTIFY_SOURCE
#define _GNU_SOURCE
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

enum { DISKS = 10, TEXT = 252, PATH = 1024, DESCRIPTORS = 4096 };

struct disk {
    volatile int32_t fail_at; /* 0: never */
    volatile int32_t persistent;
    volatile int32_t count;
    volatile int32_t windows;
    char failed[TEXT];  /* the first operation that was failed */
    char retried[TEXT]; /* a file that was synced after a failed sync without being written again */
    char dirty[TEXT];   /* the file written last, until it is synced */
    char lost[TEXT];    /* a dirty file whose sync failed */
};

static struct disk *disks;
static char prefix[PATH];

/* Descriptors opened through java.io, which on Windows does not pass FILE_SHARE_DELETE. */
static char blocks_deletion[DESCRIPTORS];

__attribute__((constructor)) static void initialize(void) {
    const char *root = getenv("IO_SWEEP_ROOT");
    if (root) {
        char control[PATH];
        snprintf(control, PATH, "%s/control", root);
        snprintf(prefix, PATH, "%s/disk", root);
        int file = open(control, O_RDWR | O_CLOEXEC);
        void *map = mmap(NULL, DISKS * sizeof(struct disk), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
        close(file);
        disks = map == MAP_FAILED ? NULL : map;
    }
}

static struct disk *disk_of(const char *path) {
    size_t length = strlen(prefix);
    return disks && path && strncmp(path, prefix, length) == 0 && path[length] >= '0' && path[length] <= '9'
               ? &disks[path[length] - '0']
               : NULL;
}

static const char *relative(const char *path) { return path + strlen(prefix) + 1; }

static const char *resolve(int fd, char *path) {
    char link[32];
    int saved = errno;
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    ssize_t length = fd < 0 ? 0 : readlink(link, path, PATH - 1);
    path[length < 0 ? 0 : length] = 0;
    errno = saved;
    return path;
}

#define PATH_OF(fd) resolve(fd, (char[PATH]){0})

static int error(int number) {
    errno = number;
    return 1;
}

static int fails(const char *operation, const char *path) {
    struct disk *disk = disk_of(path);
    int fail_at = disk ? disk->fail_at : 0;
    if (!fail_at) {
        return 0;
    }
    /* A crash at an operation that only reads leaves the same files as a crash at the next one. */
    if (disk->persistent && disk->count < fail_at && (strstr(operation, "stat") || strstr(operation, "read"))) {
        return 0;
    }
    int count = __sync_add_and_fetch(&disk->count, 1);
    if (count == fail_at) {
        snprintf(disk->failed, TEXT, "%s %s", operation, relative(path));
    }
    return (count == fail_at || (count > fail_at && disk->persistent)) && error(EIO);
}

static int write_fails(const char *operation, const char *path) {
    if (fails(operation, path)) {
        return 1;
    }
    struct disk *disk = disk_of(path);
    if (disk) {
        snprintf(disk->dirty, TEXT, "%s", relative(path));
        if (strcmp(disk->lost, relative(path)) == 0) {
            disk->lost[0] = 0;
        }
    }
    return 0;
}

static int is_windows(const char *path) { return disk_of(path) && disk_of(path)->windows; }

/* Windows neither deletes nor renames a file that java.io has open, nor a directory with any open file in it. */
static int is_shared(const char *path) {
    size_t length = strlen(path);
    for (int fd = 0; is_windows(path) && fd < DESCRIPTORS; fd++) {
        const char *open_path = PATH_OF(fd);
        if (strncmp(open_path, path, length) == 0 &&
            (open_path[length] == '/' || (open_path[length] == 0 && blocks_deletion[fd]))) {
            return error(EACCES);
        }
    }
    return 0;
}

/* Syncs are counted and checked but not performed: no power is lost here. */
static int sync_file(int fd, long call) {
    const char *path = PATH_OF(fd);
    struct disk *disk = disk_of(path);
    if (!disk) {
        return syscall(call, fd);
    }
    if (disk->windows && (fcntl(fd, F_GETFL) & O_ACCMODE) == O_RDONLY) {
        return -error(EACCES); /* a directory, or a file without write access */
    }
    int dirty = strcmp(disk->dirty, relative(path)) == 0;
    if (dirty) {
        disk->dirty[0] = 0;
    }
    if (fails("sync", path)) {
        if (dirty) {
            snprintf(disk->lost, TEXT, "%s", relative(path));
        }
        return -1;
    }
    if (strcmp(disk->lost, relative(path)) == 0) {
        snprintf(disk->retried, TEXT, "%s", relative(path));
    }
    return 0;
}

int fsync(int fd) { return sync_file(fd, SYS_fsync); }

int fdatasync(int fd) { return sync_file(fd, SYS_fdatasync); }

#define REAL(type, name, parameters) \
    static type(*real) parameters;   \
    if (!real) real = (type(*) parameters)dlsym(RTLD_NEXT, #name)

#define OPEN(name)                                                                                              \
    int name(const char *path, int flags, ...) {                                                                \
        REAL(int, name, (const char *, int, ...));                                                              \
        va_list rest;                                                                                           \
        va_start(rest, flags);                                                                                  \
        int mode = (flags & O_CREAT) || (flags & O_TMPFILE) == O_TMPFILE ? va_arg(rest, int) : 0;               \
        va_end(rest);                                                                                           \
        int fd = fails("open", path) ? -1 : real(path, flags, mode);                                            \
        Dl_info caller;                                                                                         \
        if (fd >= 0 && fd < DESCRIPTORS && is_windows(path) && dladdr(__builtin_return_address(0), &caller)) { \
            blocks_deletion[fd] = strstr(caller.dli_fname, "libjava.so") != NULL;                               \
        }                                                                                                       \
        return fd;                                                                                              \
    }

OPEN(open)
OPEN(open64)

/* A failed write leaves half of its bytes behind. */
ssize_t write(int fd, const void *bytes, size_t count) {
    REAL(ssize_t, write, (int, const void *, size_t));
    if (write_fails("write", PATH_OF(fd))) {
        real(fd, bytes, count / 2);
        return -error(EIO);
    }
    return real(fd, bytes, count);
}

/* Only a writable file can report an error on closing. Linux releases the descriptor even then. */
int close(int fd) {
    REAL(int, close, (int));
    int failed = (fcntl(fd, F_GETFL) & O_ACCMODE) != O_RDONLY && fails("close", PATH_OF(fd));
    int result = real(fd);
    return failed ? -error(EIO) : result;
}

#define WRAP(type, name, parameters, arguments, condition, failure) \
    type name parameters {                                          \
        REAL(type, name, parameters);                               \
        return (condition) ? failure : real arguments;              \
    }
#define BY_PATH(name, parameters, arguments) WRAP(int, name, parameters, arguments, fails(#name, path), -1)
#define BY_FD(type, name, parameters, arguments) WRAP(type, name, parameters, arguments, fails(#name, PATH_OF(fd)), -1)
#define WRITE(name, parameters, arguments) WRAP(ssize_t, name, parameters, arguments, write_fails(#name, PATH_OF(fd)), -1)
#define DELETE(name) WRAP(int, name, (const char *path), (path), fails(#name, path) || is_shared(path), -1)
#define LIST(type, name) WRAP(type *, name, (DIR *dir), (dir), fails(#name, PATH_OF(dirfd(dir))), NULL)

WRITE(pwrite, (int fd, const void *bytes, size_t count, off_t at), (fd, bytes, count, at))
WRITE(pwrite64, (int fd, const void *bytes, size_t count, off64_t at), (fd, bytes, count, at))
WRITE(writev, (int fd, const struct iovec *parts, int count), (fd, parts, count))
BY_FD(ssize_t, read, (int fd, void *bytes, size_t count), (fd, bytes, count))
BY_FD(ssize_t, pread, (int fd, void *bytes, size_t count, off_t at), (fd, bytes, count, at))
BY_FD(ssize_t, pread64, (int fd, void *bytes, size_t count, off64_t at), (fd, bytes, count, at))
BY_FD(int, ftruncate, (int fd, off_t size), (fd, size))
BY_FD(int, ftruncate64, (int fd, off64_t size), (fd, size))
BY_FD(int, fallocate, (int fd, int mode, off_t at, off_t size), (fd, mode, at, size))
BY_PATH(mkdir, (const char *path, mode_t mode), (path, mode))
BY_PATH(access, (const char *path, int mode), (path, mode))
BY_PATH(stat, (const char *path, struct stat *out), (path, out))
BY_PATH(lstat, (const char *path, struct stat *out), (path, out))
BY_PATH(stat64, (const char *path, struct stat64 *out), (path, out))
BY_PATH(lstat64, (const char *path, struct stat64 *out), (path, out))
BY_PATH(statx, (int at, const char *path, int flags, unsigned mask, struct statx *out), (at, path, flags, mask, out))
DELETE(unlink)
DELETE(remove)
DELETE(rmdir)
LIST(struct dirent, readdir)
LIST(struct dirent64, readdir64)
WRAP(DIR *, opendir, (const char *path), (path), fails("opendir", path), NULL)
WRAP(int, rename, (const char *from, const char *to), (from, to),
     fails("rename", from) || is_shared(from) || is_shared(to), -1)
WRAP(int, chmod, (const char *path, mode_t mode), (path, mode),
     fails("chmod", path) || (is_windows(path) && error(EPERM)), -1)

/* Binaries built against glibc before 2.33 call these in place of stat and lstat. */
#define OLD_STAT(name, type, flags)                                                         \
    int name(int version, const char *path, struct type *out) {                             \
        (void)version;                                                                      \
        return fails(#name, path) ? -1 : syscall(SYS_newfstatat, AT_FDCWD, path, out, flags); \
    }

OLD_STAT(__xstat, stat, 0)
OLD_STAT(__xstat64, stat64, 0)
OLD_STAT(__lxstat, stat, AT_SYMLINK_NOFOLLOW)
OLD_STAT(__lxstat64, stat64, AT_SYMLINK_NOFOLLOW)
