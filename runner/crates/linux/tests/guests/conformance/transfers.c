// sendfile and native asynchronous I/O.
#include "show.h"
#include <linux/aio_abi.h>
#include <sys/eventfd.h>
#include <sys/sendfile.h>
#include <sys/socket.h>

static aio_context_t context;
static int counter;

static void perform(int command, int fd, void *data, size_t length, off_t offset) {
    struct iocb request = {.aio_data = 7, .aio_lio_opcode = command, .aio_fildes = fd, .aio_buf = (long)data,
                           .aio_nbytes = length, .aio_offset = offset, .aio_flags = IOCB_FLAG_RESFD, .aio_resfd = counter};
    struct io_event event;
    eventfd_t count;
    if (CALL(io_submit, context, 1L, &(struct iocb *){&request}) < 0) return;
    CALL(io_getevents, context, 1L, 1L, &event, NULL);
    eventfd_read(counter, &count);
    printf("%llu %d %lld %lu\n", event.data, event.obj == (long)&request, event.res, count);
}

int main(void) {
    int from = open("from", O_RDWR | O_CREAT | O_DSYNC, 0644), to = open("to", O_RDWR | O_CREAT, 0644), pair[2];
    counter = eventfd(0, 0);
    CALL(io_setup, 0, &context), CALL(io_setup, 8, &context), CALL(io_setup, 8, &context);
    CALL(io_getevents, context, 1L, 1L, buffer, &(struct timespec){0, 1000});
    CALL(io_getevents, context, 2L, 1L, buffer, NULL);
    perform(IOCB_CMD_PWRITE, from, "abcdef", 6, 2);
    perform(IOCB_CMD_PWRITEV, from, &(struct iovec){"xy", 2}, 1, 0);
    perform(IOCB_CMD_FDSYNC, from, NULL, 0, 0);
    perform(IOCB_CMD_PREAD, from, buffer, 16, 1), print_buffer();
    perform(IOCB_CMD_PREAD, 999, buffer, 1, 0), perform(99, from, buffer, 1, 0);
    CALL(io_destroy, context), CALL(io_destroy, context);

    off_t offset = 3;
    socketpair(AF_UNIX, SOCK_STREAM, 0, pair);
    SHOW(sendfile(pair[0], from, &offset, 99)), SHOW(offset);
    READ(read(pair[1], buffer, 16));
    SHOW(sendfile(to, from, NULL, 4)), SHOW(lseek(from, 0, SEEK_CUR));
    READ(pread(to, buffer, 16, 0));
    SHOW(sendfile(to, from, &offset, 1));
    SHOW(sendfile(open("to", O_WRONLY | O_APPEND), from, NULL, 1));
    SHOW(sendfile(open("to", O_RDONLY), from, NULL, 1));

    // This is more than the socket can hold.
    ftruncate(from, 999999);
    pid_t child = CHILD(while (sendfile(pair[0], from, NULL, 1 << 30) > 0));
    long total = close(pair[0]);
    for (long length; (length = read(pair[1], buffer, sizeof buffer)) > 0;) total += length;
    SHOW(total), SHOW(status_of(child));
}
